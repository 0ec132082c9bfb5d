package org.springframework.samples.shop;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.leadership.LeaderOnly;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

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

    public static class Report {

        @LeaderOnly
        protected void send() {}
    }

    public static class SelfInvokingReport {

        @LeaderOnly
        public void send() {}

        public void sendNow() {
            send();
        }
    }

    @AutoConfigurationPackage
    @Configuration(proxyBeanMethods = false)
    public static class DeclaredByInterface {

        @Bean
        Sales sales() {
            return new Till();
        }
    }
}
