package com.example.ledger;

import io.raftify.annotation.Deterministic;

/** The cost of a command. It sleeps, so that three members can be busy on a machine with fewer cores. */
final class Work {

    private static final long MILLIS = 10;

    /** Is true after every start, so a replay pays for commands that cost nothing when they first ran. */
    static volatile boolean enabled = true;

    private Work() {}

    @Deterministic("The sleep changes neither the state nor a result")
    static void spend() {
        if (enabled) {
            try {
                Thread.sleep(MILLIS);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
