package com.example.ledger;

import io.raftify.annotation.Deterministic;

/** The cost of a command. It sleeps, so that three members can be busy on a machine with fewer cores. */
final class Work {

    private static final long MILLIS = 10;

    /** Is true after every start, so a replay pays for commands that cost nothing when they first ran. */
    static volatile boolean enabled = true;

    /** What each command takes in addition on a slow member. */
    static volatile long lagMillis;

    private Work() {}

    @Deterministic("The sleep changes neither the state nor a result")
    static void spend() {
        sleep((enabled ? MILLIS : 0) + lagMillis);
    }

    /** For a command that costs nothing, except on a slow member. */
    @Deterministic("The sleep changes neither the state nor a result")
    static void lag() {
        sleep(lagMillis);
    }

    private static void sleep(long millis) {
        if (millis > 0) {
            try {
                Thread.sleep(millis);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
