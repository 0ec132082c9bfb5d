package io.raftify.coordination;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.Deterministic;
import io.raftify.annotation.LeaderEffect;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;
import org.springframework.context.annotation.Import;

/** Timers and effects that compete with the commands of a {@link Workshop}. */
@NullMarked
@Deterministic(value = "the test needs a slow command", ignore = Deterministic.Kind.THREADS)
class BoxOffice {

    static final String TIMER = "office.remind";
    static final String EXPIRE = "office.expire";
    static final String RECORD = "office.record";

    @Import({Workshop.Application.class, BoxOffice.class, Clerk.class})
    static class Application {}

    /** Works with a database, which is a set of keys. */
    static class Clerk {

        private final BoxOffice office;
        private final Set<String> rows = ConcurrentHashMap.newKeySet();

        Clerk(BoxOffice office) {
            this.office = office;
        }

        /** A retry finds the row changed, so a refused command loses its ticket. */
        @LeaderEffect(EXPIRE)
        public void expire(String order) {
            if (rows.add(order)) {
                office.finish();
            }
        }

        @LeaderEffect(RECORD)
        public void record(String order) {
            rows.add(order + " after " + office.finished());
            office.finish();
        }
    }

    @ReplicatedState
    private int finished;

    /** Schedules that many keys of a task. The first is due after the delay, and the others follow at that interval. */
    @ReplicatedCommand("office.plan")
    public void plan(String task, int count, int delayMillis, int intervalMillis, CommandContext context) {
        for (int i = 0; i < count; i++) {
            context.schedule(task, "order-" + i, Duration.ofMillis(delayMillis + (long) i * intervalMillis));
        }
    }

    @ReplicatedTimer(TIMER)
    public void remind(String order) {
        try {
            Thread.sleep(30);
        } catch (InterruptedException closing) {
            throw new IllegalStateException(closing);
        }
        finished++;
    }

    @ReplicatedCommand("office.finish")
    public void finish() {
        finished++;
    }

    @ReplicatedQuery
    public int finished() {
        return finished;
    }
}
