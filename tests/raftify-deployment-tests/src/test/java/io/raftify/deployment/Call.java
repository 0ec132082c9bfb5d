package io.raftify.deployment;

import java.time.Duration;

/**
 * One finished call. Times are from {@link System#nanoTime()}.
 *
 * @param premature whether it needs an edit that a majority of the members may have lacked
 */
record Call(
        String caller,
        Verb verb,
        Book book,
        String id,
        int amount,
        long start,
        long end,
        boolean premature,
        Answer answer) {

    enum Verb {
        PAY,
        REFUND,
        NOTE,
        STAMP,
        REMIND,
        READ
    }

    boolean returnedPromptly() {
        return answer.returned() && end - start <= Duration.ofSeconds(1).toNanos();
    }

    boolean isSuccessfulCommand() {
        return verb != Verb.READ && answer.returned();
    }

    /** Whether the answer or the booked line tells if the deciding build had the edit. */
    boolean reveals(Edit edit) {
        return switch (edit) {
            case LIMIT -> verb == Verb.PAY && amount > 50 && !answer.failed();
            case FEE, RESULT -> verb == Verb.PAY && answer.returned();
            case SILENT_HEAP, SETTING -> verb == Verb.NOTE && answer.returned();
            case SILENT_STORED -> verb == Verb.STAMP && answer.returned();
            default -> false;
        };
    }
}
