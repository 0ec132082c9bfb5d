package io.raftify.benchmarks.shop;

import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.harness.Timing;
import io.raftify.benchmarks.shop.app.Show;
import java.io.Serializable;

/**
 * What the buyers of a show were told.
 *
 * @param failed the calls that ended without an answer, each of which may have bought a ticket
 */
record Sales(long sold, long failed) implements Serializable {

    static final Sales NONE = new Sales(0, 0);

    /** Every buyer is new, so a refusal is a fault. */
    static void requireTicket(boolean bought) {
        if (!bought) {
            throw new IllegalStateException("A new buyer got no ticket.");
        }
    }

    Sales plus(Measurement round) {
        return new Sales(sold + round.operations(), failed + round.failures());
    }

    /** Throws unless one server's data agrees with the answers. */
    void check(long owners, long left) {
        Timing.requireEqual("The number of tickets", Show.TICKETS, owners + left);
        if (owners < sold || owners > sold + failed) {
            throw new IllegalStateException("%,d buyers have a ticket, but %,d calls succeeded and %,d failed."
                    .formatted(owners, sold, failed));
        }
    }
}
