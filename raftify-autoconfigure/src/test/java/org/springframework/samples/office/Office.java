package org.springframework.samples.office;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.leadership.LeaderOnly;
import org.jspecify.annotations.NullMarked;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Beans of an application whose package begins like Spring's own, as the packages of Spring's samples do. */
@NullMarked
public final class Office {

    private Office() {}

    public interface Sales {
        long sell(long count);
    }

    public static class Till implements Sales {

        @ReplicatedState
        private long sold;

        @Override
        @ReplicatedCommand("till.sell")
        public long sell(long count) {
            sold += count;
            return sold;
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
