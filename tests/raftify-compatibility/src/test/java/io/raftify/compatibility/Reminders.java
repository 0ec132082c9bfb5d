package io.raftify.compatibility;

import io.raftify.annotation.Attempt;
import io.raftify.annotation.LeaderEffect;

/** Runs the effects of {@link Invoices}. A reminder becomes a dead letter until {@link #accept()} is called. */
class Reminders {

    private final Invoices invoices;
    private volatile boolean accepting;

    Reminders(Invoices invoices) {
        this.invoices = invoices;
    }

    void accept() {
        accepting = true;
    }

    @LeaderEffect(value = "invoices.remind", maxAttempts = "1", ordered = true)
    void remind(String key, Attempt attempt) {
        if (!accepting) {
            throw new IllegalStateException("No address for " + key);
        }
        invoices.done("invoices.remind", key + " " + attempt.id());
    }

    @LeaderEffect(value = "invoices.report", fixedRate = Invoices.ONCE)
    void report(String time) {
        invoices.done("invoices.report", time);
    }
}
