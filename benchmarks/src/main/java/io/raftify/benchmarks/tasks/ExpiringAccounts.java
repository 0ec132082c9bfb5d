package io.raftify.benchmarks.tasks;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.benchmarks.harness.Accounts;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A stored map with one timer per entry, which removes it. */
class ExpiringAccounts extends Accounts.Stored {

    private static final String TASK = "accounts.expire";
    private static final Duration LIFETIME = Duration.ofDays(1);

    /** A prime, so that consecutive numbers are spread over all keys. */
    private static final long STRIDE = 2_654_435_761L;

    @ReplicatedState
    private long calls;

    @ReplicatedState
    private long timersSet;

    @ReplicatedCommand("accounts.open")
    public void open(long from, long to, @Nullable CommandContext context) {
        for (long id = from; id < to; id++) {
            map().put(id, Account.of(id));
            Objects.requireNonNull(context).schedule(TASK, Long.toString(id), LIFETIME);
        }
    }

    @ReplicatedCommand("accounts.expire-at")
    public void expireAt(long from, long to, Instant time, @Nullable CommandContext context) {
        for (long id = from; id < to; id++) {
            Objects.requireNonNull(context).scheduleAt(TASK, Long.toString(id), time);
        }
    }

    @ReplicatedTimer(TASK)
    void expire(String id) {
        map().remove(Long.valueOf(id));
    }

    @ReplicatedCommand("accounts.count")
    public long count() {
        return ++calls;
    }

    /** Adds a timer whose key sorts at a scattered place among those of the entries. */
    @ReplicatedCommand("accounts.set-timer")
    public void setTimer(int entries, @Nullable CommandContext context) {
        Objects.requireNonNull(context).schedule(TASK, scatteredKey(timersSet++, entries), LIFETIME);
    }

    /** Cancels the timers of these calls of {@link #setTimer}. */
    @ReplicatedCommand("accounts.cancel-timers")
    public void cancelTimers(long from, long to, int entries, @Nullable CommandContext context) {
        for (long number = from; number < to; number++) {
            Objects.requireNonNull(context).cancel(TASK, scatteredKey(number, entries));
        }
    }

    @ReplicatedQuery
    public long timersSet() {
        return timersSet;
    }

    private static String scatteredKey(long number, int entries) {
        return number * STRIDE % entries + "/" + number;
    }
}
