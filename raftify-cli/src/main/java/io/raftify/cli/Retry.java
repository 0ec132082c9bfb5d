package io.raftify.cli;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import tools.jackson.databind.JsonNode;

/** Repeats a request until the member reports it as complete. */
final class Retry {

    private static final long PAUSE_MILLIS = 1_000;

    private Retry() {}

    /** Goes on until it is done: one request of a member that is being filled can take longer than a proxy waits. */
    static void untilDone(Raftify cli, String action, Map<String, ?> arguments, BiConsumer<JsonNode, Boolean> show) {
        long deadline = System.nanoTime() + cli.timeout().toNanos();
        String told = "";
        Map<String, Object> request = new TreeMap<>(arguments);
        while (true) {
            long nextRequest = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS);
            try {
                request.put("timeoutMillis", Math.max(PAUSE_MILLIS, millisUntil(deadline)));
                JsonNode status = cli.memberForOutput().post(action, request);
                boolean retried = !told.isEmpty();
                cli.print(status, () -> show.accept(status, retried));
                return;
            } catch (Failure notYet) {
                if (notYet.exitCode() != Failure.NOT_YET || millisUntil(deadline) <= PAUSE_MILLIS) {
                    throw notYet;
                }
                if (notYet.index() > 0) {
                    request.put("index", notYet.index());
                }
                String reason = String.valueOf(notYet.getMessage());
                if (!reason.equals(told)) {
                    told = reason;
                    cli.err().println(reason);
                    cli.err().flush();
                }
                // A conflicting request ends only one that is in progress, and the next one here would undo it.
                pause(millisUntil(nextRequest));
            }
        }
    }

    private static long millisUntil(long deadline) {
        return TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
    }

    static void pause() {
        pause(PAUSE_MILLIS);
    }

    private static void pause(long millis) {
        try {
            TimeUnit.MILLISECONDS.sleep(millis);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new Failure(Failure.NOT_YET, "Interrupted");
        }
    }
}
