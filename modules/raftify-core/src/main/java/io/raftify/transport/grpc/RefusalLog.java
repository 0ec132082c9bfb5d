package io.raftify.transport.grpc;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs a refusal and its reason once in a minute, since refused peers come back all the time. Strangers may come as often as
 * they like and give a new reason each time, so the lines are counted as well. Thread-safe.
 */
final class RefusalLog {

    private static final Logger log = LoggerFactory.getLogger(GrpcMemberTransport.class);

    private static final long PERIOD_NANOS = 60_000_000_000L;
    private static final int MOST_PER_PERIOD = 50;
    /** So that one source cannot use up what there is for all. */
    private static final int MOST_PER_SOURCE = 5;

    private final LongSupplier nanoClock;
    /** In this period, by source. */
    private final Map<String, Set<String>> said = new HashMap<>();

    private long periodStart;
    private int count;

    RefusalLog(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.periodStart = nanoClock.getAsLong();
    }

    /**
     * @param source whose lines are counted together
     * @param line says who was refused and why
     */
    void report(String source, String line) {
        if (mayBeSaid(source, line)) {
            log.warn(line);
        } else {
            log.debug(line);
        }
    }

    private synchronized boolean mayBeSaid(String source, String line) {
        long now = nanoClock.getAsLong();
        if (now - periodStart >= PERIOD_NANOS) {
            periodStart = now;
            count = 0;
            said.clear();
        }
        if (count >= MOST_PER_PERIOD) {
            return false;
        }
        Set<String> ofSource = said.computeIfAbsent(source, any -> new HashSet<>());
        if (ofSource.size() >= MOST_PER_SOURCE || !ofSource.add(line)) {
            return false;
        }
        count++;
        return true;
    }
}
