package io.raftify.replication.timers;

import io.raftify.replication.model.CheckedBean;
import java.lang.reflect.Method;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ClassUtils;

/**
 * Skips the tasks whose handlers a test has left out. Only the test kit declares this bean.
 *
 * @since 0.1.0
 */
@NullMarked
public final class StandInHandler {

    private static final Logger log = LoggerFactory.getLogger(StandInHandler.class);

    private static final Method RUN = ClassUtils.getMethod(Runnable.class, "run");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    Effect effectFor(String task) {
        Runnable skip = () -> log.warn(
                "The task '{}' was skipped, because no bean of the test handles it. To run it, add its bean: assertThatBean(...).with(...).",
                task);
        CheckedBean owner = new CheckedBean("standInHandler", StandInHandler.class);
        return new Effect(task, owner, skip, RUN, TIMEOUT, 1, false, Effect.UNLIMITED);
    }
}
