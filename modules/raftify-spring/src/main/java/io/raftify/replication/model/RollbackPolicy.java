package io.raftify.replication.model;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.ReplicatedMethod;
import java.lang.reflect.Field;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.env.Environment;

/**
 * Decides which commands this member proposes as atomic, and warns applications that may expect a different rollback. The
 * decision is written into each entry, so members with different settings still apply the entry alike.
 */
public final class RollbackPolicy {

    private static final Logger log = LoggerFactory.getLogger(RollbackPolicy.class);

    private static final String PROPERTY = "raftify.proposal.atomic";

    private final boolean allAtomic;
    private final AtomicBoolean noticeDue;

    public RollbackPolicy(Environment environment) {
        Boolean configured = environment.getProperty(PROPERTY, Boolean.class);
        this.allAtomic = Boolean.TRUE.equals(configured);
        this.noticeDue = new AtomicBoolean(configured == null);
    }

    public boolean isAtomic(ReplicatedCommand command) {
        return allAtomic || command.atomic();
    }

    /** A field that opts out shows that the application was written when rollback was the default. */
    @SuppressWarnings("deprecation")
    public void check(String bean, Field field) {
        if (field.getAnnotation(ReplicatedState.class).rollback()) {
            return;
        }
        if (allAtomic) {
            log.warn(
                    "@ReplicatedState(rollback = false) on {}.{} has no effect on new commands: with {}=true,"
                            + " every field is copied before each command and rolled back if it throws. To avoid that,"
                            + " remove the property and declare atomic = true only on the commands that need it.",
                    bean,
                    field.getName(),
                    PROPERTY);
        } else {
            log.warn(
                    "@ReplicatedState(rollback = false) on {}.{} is deprecated: no field is rolled back by default"
                            + " any more. If a command changes other fields before it throws, declare it"
                            + " atomic = true or set {}=true. Both roll back every field.",
                    bean,
                    field.getName(),
                    PROPERTY);
        }
    }

    /** Reports the first exception without a rollback, unless the application has set the property. */
    public void commandThrew(ReplicatedMethod method) {
        if (!method.atomic() && noticeDue.compareAndSet(true, false)) {
            log.info(
                    "A command has ended with an exception. If it only refused a call before changing anything, you"
                            + " need to do nothing. A command that threw an exception and is not atomic keeps the changes"
                            + " that it had already made. To undo those, declare it atomic = true or set {}=true."
                            + " This is logged once; set the property to false to suppress it.",
                    PROPERTY);
        }
    }
}
