package io.raftify.replication.scan;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.replication.ReplicatedBeanException;
import io.raftify.replication.analysis.Application.Atomicity;
import io.raftify.replication.analysis.StatedAtomic;
import io.raftify.replication.bytecode.UnknownReachException;
import io.raftify.replication.model.CheckedBean;
import io.raftify.replication.model.RollbackPolicy;
import io.raftify.replication.support.Declarations;
import java.lang.reflect.Method;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides which commands and timers of one bean are atomic, and from which format level. */
@NullMarked
final class BeanAtomicity {

    private static final Logger log = LoggerFactory.getLogger(BeanAtomicity.class);

    /** The application cannot edit the commands that its journals inherit. */
    private static final String JOURNAL = "io.raftify.replication.journal.Journal";

    private final CheckedBean bean;
    private final RollbackPolicy rollback;
    private final StatedAtomic stated;
    private final Map<Method, Atomicity> byCommand = new LinkedHashMap<>();
    private final Set<Method> fromLevel5 = new HashSet<>();

    /** @throws ReplicatedBeanException if a command contradicts {@code raftify.proposal.atomic} */
    BeanAtomicity(CheckedBean bean, BeanScan scan, RollbackPolicy rollback, StatedAtomic stated) {
        this.bean = bean;
        this.rollback = rollback;
        this.stated = stated;
        Refusals refusals = new Refusals();
        scan.commands()
                .forEach((method, declared) ->
                        refusals.attempt(() -> byCommand.put(method, atomicityOf(method, declared))));
        refusals.throwIfAny();
    }

    Map<Method, Atomicity> byCommand() {
        return Collections.unmodifiableMap(byCommand);
    }

    /** The commands that are known to state nothing. */
    Set<Method> fromLevel5() {
        return Set.copyOf(fromLevel5);
    }

    private Atomicity atomicityOf(Method method, ReplicatedCommand declared) {
        if (rollback.makesAtomic(bean.type())) {
            if (!declared.atomic() && !method.getDeclaringClass().getName().equals(JOURNAL)) {
                throw contradiction(method);
            }
            return Atomicity.DECLARED;
        }
        if (!declared.atomic()) {
            return Atomicity.KEEPS;
        }
        try {
            if (stated.isStated(Declarations.of(method, bean.type()))) {
                return Atomicity.DECLARED;
            }
            fromLevel5.add(method);
        } catch (UnknownReachException unreadable) {
            // The other guess could leave half of a command that states atomic = true.
            log.warn(
                    "The command '{}' is atomic below format level 5 too, because raftify cannot tell whether it states that: {}."
                            + " If it must keep its changes after an exception, declare it with atomic = false.",
                    declared.value(),
                    unreadable.getMessage());
        }
        return Atomicity.DEFAULT;
    }

    private ReplicatedBeanException contradiction(Method method) {
        return bean.refused(
                method,
                "The method states atomic = false, but raftify.proposal.atomic=true makes every command atomic.",
                "To keep the rollback, remove atomic = false. To keep the changes after an exception, remove the property instead."
                        + " Below format level 5, first add atomic = true to the commands that need the rollback.");
    }
}
