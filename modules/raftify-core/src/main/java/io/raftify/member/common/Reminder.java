package io.raftify.member.common;

/** Decides when to log a lasting condition that is checked once a second. Not thread-safe. */
public final class Reminder {

    private static final int FIRST_CHECK = 3;
    private static final int CHECKS_BETWEEN = 600;

    private long checks;

    /** True at the third consecutive check at which the condition holds, and every ten minutes from then on. */
    public boolean isDue(boolean holds) {
        checks = holds ? checks + 1 : 0;
        return checks % CHECKS_BETWEEN == FIRST_CHECK;
    }
}
