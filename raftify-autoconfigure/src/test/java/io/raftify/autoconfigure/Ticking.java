package io.raftify.autoconfigure;

import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import org.jspecify.annotations.NullMarked;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;

/** An application in which only a timer changes the state. */
@NullMarked
@SpringBootConfiguration
@EnableAutoConfiguration
class Ticking {

    @Bean
    Ticker ticker() {
        return new Ticker();
    }

    static class Ticker {

        @ReplicatedState
        private long ticks;

        @ReplicatedTimer(value = "ticker.tick", fixedRate = "1s")
        void tick() {
            ticks++;
        }

        @ReplicatedQuery
        public long ticks() {
            return ticks;
        }
    }
}
