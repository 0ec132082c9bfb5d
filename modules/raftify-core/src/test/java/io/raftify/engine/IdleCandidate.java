package io.raftify.engine;

import io.raftify.storage.LogPosition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** One of three voters, which only records when it is told to stand. */
final class IdleCandidate implements Succession.Candidate {

    static final long LAST_INDEX = 100;

    final List<Long> stoodIn = new ArrayList<>();
    long lastTerm;
    boolean busy;

    /** For a member that has never lost a leader. */
    static Succession succession() {
        Duration timeout = Duration.ofMinutes(1);
        LeaderPromise promise = new LeaderPromise(timeout, () -> 0, () -> false, peer -> false);
        return new Succession("n1", timeout, promise, () -> 0, new IdleCandidate());
    }

    @Override
    public Set<String> voters() {
        return Set.of("n1", "n2", "n3");
    }

    @Override
    public LogPosition endOfLog() {
        return new LogPosition(lastTerm, LAST_INDEX);
    }

    @Override
    public boolean isBusy() {
        return busy;
    }

    @Override
    public void stand(long term) {
        stoodIn.add(term);
    }
}
