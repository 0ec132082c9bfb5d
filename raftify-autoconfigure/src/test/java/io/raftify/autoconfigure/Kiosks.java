package io.raftify.autoconfigure;

import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;

/** Two builds of an application whose commands leave the same state, but have other outcomes. */
@NullMarked
final class Kiosks {

    private Kiosks() {}

    record Split(int deposit, int rest) {}

    record Total(int cents) {}

    record NotedTotal(int cents, @Nullable String note) {}

    record Stamp(int fee, long nanos) {}

    static class Declined extends RuntimeException {
        final int missing;

        Declined(int missing) {
            super("The balance is too low");
            this.missing = missing;
        }
    }

    static class Closed extends RuntimeException {
        final long nanos;

        Closed(long nanos) {
            super("The kiosk is closed");
            this.nanos = nanos;
        }
    }

    /** The commands whose result types differ between the builds. */
    interface Retyped {
        Object price(String order);

        Object deposit(String order);
    }

    static class Kiosk {
        @ReplicatedState
        int calls;

        @ReplicatedCommand("kiosk.split")
        public Split split(@IdempotencyKey String order) {
            calls++;
            return new Split(30, 70);
        }

        @ReplicatedCommand("kiosk.total")
        public Total total(@IdempotencyKey String order) {
            calls++;
            return new Total(258);
        }

        @ReplicatedCommand(value = "kiosk.charge", atomic = false)
        public void charge(@IdempotencyKey String order) {
            calls++;
            throw new Declined(30);
        }

        @ReplicatedCommand(value = "kiosk.refund", atomic = false)
        public void refund(@IdempotencyKey String order) {
            calls++;
            throw new IllegalStateException("No refunds");
        }

        @ReplicatedCommand("kiosk.stamp")
        public Stamp stamp(@IdempotencyKey String order) {
            calls++;
            return new Stamp(30, System.nanoTime());
        }

        @ReplicatedCommand(value = "kiosk.open", atomic = false)
        public void open(@IdempotencyKey String order) {
            calls++;
            throw new Closed(System.nanoTime());
        }

        @ReplicatedCommand("kiosk.count")
        public int count(@IdempotencyKey String order) {
            return ++calls;
        }

        @ReplicatedQuery
        public int calls() {
            return calls;
        }
    }

    static class FirstKiosk extends Kiosk implements Retyped {
        @Override
        @ReplicatedCommand("kiosk.price")
        public Integer price(@IdempotencyKey String order) {
            calls++;
            return 30;
        }

        @Override
        @ReplicatedCommand("kiosk.deposit")
        public Total deposit(@IdempotencyKey String order) {
            calls++;
            return new Total(30);
        }
    }

    static class EditedKiosk extends Kiosk implements Retyped {
        @Override
        @ReplicatedCommand("kiosk.split")
        public Split split(@IdempotencyKey String order) {
            calls++;
            return new Split(70, 30);
        }

        /** The number has the same bytes as before, in another order. */
        @Override
        @ReplicatedCommand("kiosk.total")
        public Total total(@IdempotencyKey String order) {
            calls++;
            return new Total(513);
        }

        @Override
        @ReplicatedCommand(value = "kiosk.charge", atomic = false)
        public void charge(@IdempotencyKey String order) {
            calls++;
            throw new Declined(38);
        }

        @Override
        @ReplicatedCommand(value = "kiosk.refund", atomic = false)
        public void refund(@IdempotencyKey String order) {
            calls++;
            throw new UnsupportedOperationException("No refunds");
        }

        @Override
        @ReplicatedCommand("kiosk.stamp")
        public Stamp stamp(@IdempotencyKey String order) {
            calls++;
            return new Stamp(38, System.nanoTime());
        }

        @Override
        @ReplicatedCommand("kiosk.price")
        public Long price(@IdempotencyKey String order) {
            calls++;
            return 38L;
        }

        /** Only the type has changed. */
        @Override
        @ReplicatedCommand("kiosk.deposit")
        public NotedTotal deposit(@IdempotencyKey String order) {
            calls++;
            return new NotedTotal(30, null);
        }
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class First {
        @Bean
        FirstKiosk kiosk() {
            return new FirstKiosk();
        }
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Edited {
        @Bean
        EditedKiosk kiosk() {
            return new EditedKiosk();
        }
    }
}
