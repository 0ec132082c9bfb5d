package io.raftify.member.repair;

import io.raftify.member.consensus.Consensus;
import io.raftify.node.StateAgreement;
import io.raftify.node.StateMachine;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out whether a running member needs a repair. Used by one thread. */
final class RepairDiagnosis {

    private static final Logger log = LoggerFactory.getLogger(RepairDiagnosis.class);

    /** Keeps scanning to one percent of the time. */
    private static final int PAUSE_PER_SCAN = 100;

    private final StateMachine stateMachine;
    private long scannedAt = System.nanoTime();
    private long scanNanos;
    private boolean scannedAfterFailure;
    private @Nullable String damage;
    private volatile @Nullable String warning;

    RepairDiagnosis(StateMachine stateMachine) {
        this.stateMachine = stateMachine;
    }

    /** What a repair would fix; null if nothing. A request scans the files at once, and accepts any kind of divergence. */
    @Nullable String cause(MemberRuns.Run run, boolean requested, Duration scanInterval) throws IOException {
        // Until its snapshot arrives, the state machine still reports what the last repair was for.
        StateAgreement agreement =
                run.failStop().awaitsSnapshot() ? StateAgreement.NO_DIFFERENCE : stateMachine.agreement();
        if (agreement.kind() == StateAgreement.Kind.DIVERGED
                || (requested && agreement.kind() == StateAgreement.Kind.NEEDS_OPERATOR)) {
            return agreement.detail();
        }
        boolean failed = run.failStop().reason() != null;
        if (requested || (failed && !scannedAfterFailure) || isScanDue(scanInterval)) {
            scannedAfterFailure = failed;
            try {
                scan(run.consent().parts().consensus());
                warning = null;
            } catch (IOException unreadable) {
                if (requested) {
                    throw unreadable;
                }
                log.warn(
                        "The data directory could not be scanned for damage; the next scan retries: {}",
                        unreadable.toString());
                warning = "The data directory could not be scanned for damage (" + unreadable
                        + "). Check the disk and its permissions.";
            }
        }
        return damage;
    }

    /** Null unless the latest scan failed. Callable from any thread. */
    @Nullable String warning() {
        return warning;
    }

    private boolean isScanDue(Duration interval) {
        long elapsed = System.nanoTime() - scannedAt;
        return !interval.isZero()
                && Duration.ofNanos(elapsed).compareTo(interval) >= 0
                && elapsed >= scanNanos * PAUSE_PER_SCAN;
    }

    private void scan(Consensus consensus) throws IOException {
        long start = System.nanoTime();
        try {
            // A single scan can be misled by a concurrent truncation or snapshot installation.
            String found = consensus.damage();
            damage = found != null && found.equals(consensus.damage()) ? found : null;
        } finally {
            scannedAt = System.nanoTime();
            scanNanos = scannedAt - start;
        }
    }

    /** The files were replaced. */
    void reset() {
        damage = null;
        scannedAfterFailure = false;
    }
}
