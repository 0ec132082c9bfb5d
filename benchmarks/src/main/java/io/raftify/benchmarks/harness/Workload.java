package io.raftify.benchmarks.harness;

import java.io.Serializable;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;

/**
 * What callers do, and to which keys.
 *
 * @param skewed whether 90 % of the calls go to the first 1 % of the keys
 */
public record Workload(Write write, boolean skewed, int callers) implements Serializable {

    public enum Write {
        PUT,
        READ_MODIFY_WRITE
    }

    public long nextKey(int entries) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        return random.nextInt(skewed && random.nextInt(10) > 0 ? Math.max(1, entries / 100) : entries);
    }

    public String label() {
        return write.name().toLowerCase(Locale.ROOT).replace('_', '-') + (skewed ? " skewed " : " uniform ") + callers;
    }
}
