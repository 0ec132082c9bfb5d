package org.springframework.samples.shop;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;

/** Beans of an application whose package begins like Spring's own, as the packages of Spring's samples do. */
@NullMarked
public final class Shop {

    private Shop() {}

    public interface Sales {
        long sell(long count);
    }

    public static class Till implements Sales {

        @ReplicatedState
        private long sold;

        @Override
        @ReplicatedCommand(value = "till.sell", atomic = true)
        public long sell(long count) {
            sold += count;
            return sold;
        }

        @ReplicatedQuery
        public long sold() {
            return sold;
        }
    }

    public static class SelfInvokingTill extends Till {

        public void sellOne() {
            sell(1);
        }
    }

    public static class ClockReadingTill extends Till {

        @ReplicatedCommand("till.stamp")
        public long stamp() {
            return Instant.now().toEpochMilli();
        }
    }
}
