package io.raftify.node;

import java.time.Duration;

/**
 * When a member repairs itself; see {@link RaftNode#repair}.
 *
 * <p>With automatic repair, a member spends up to 1% of its time scanning its files for damage. The scan reads through the operating
 * system's cache, which can hide damage on the device.
 *
 * <p>If a member has diverged while the members run different code, it waits for an operator's request, because its state may be the
 * one that the operator wants.
 *
 * @param automatic whether damage or divergence starts a repair without an operator
 * @param maxAttempts automatic repairs stop while the data directory holds the evidence of this many repairs
 * @param scanInterval the shortest pause between two scans of the files if repair is automatic; zero for no scans
 */
public record RepairSettings(boolean automatic, int maxAttempts, Duration scanInterval) {

    /** Repairs only on request. */
    public static final RepairSettings MANUAL = new RepairSettings(false, 3, Duration.ofMinutes(1));

    public RepairSettings {
        if (maxAttempts < 1) {
            throw new IllegalArgumentException("raftify.repair.max-attempts must be at least 1, but is " + maxAttempts);
        }
        if (scanInterval.isNegative()) {
            throw new IllegalArgumentException(
                    "raftify.repair.scan-interval must not be negative, but is " + scanInterval);
        }
    }
}
