package io.raftify.autoconfigure;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReadConsistency;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.Resync;
import io.raftify.replication.StoredIndex;
import io.raftify.replication.StoredMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;

/** Two versions of a small application, whose rule for large payments is an injected object. */
@NullMarked
final class Tills {

    static final int LIMIT = 50;

    private Tills() {}

    interface Till {
        /** Returns nothing, so that only the state shows what a build has done. */
        void pay(String id, long amount, @Nullable String note);
    }

    record ByAmount(long amount) {}

    interface Queries {
        void fill(int entries, int heapValues);

        long total();

        long localTotal();

        List<String> idsOf(long amount);

        /** Cannot be sent to another member. */
        void visit(LongConsumer amounts);
    }

    record Booked(String id, long amount) {}

    interface Rule {
        long book(long amount);
    }

    static final class InFull implements Rule {
        @Override
        public long book(long amount) {
            return amount;
        }
    }

    static final class Capped implements Rule {
        @Override
        public long book(long amount) {
            return Math.min(amount, LIMIT);
        }
    }

    static final class Rejecting implements Rule {
        @Override
        public long book(long amount) {
            if (amount > LIMIT) {
                throw new IllegalArgumentException("Too much");
            }
            return amount;
        }
    }

    static class Events {
        final List<Object> received = new CopyOnWriteArrayList<>();

        @EventListener({Booked.class, Resync.class})
        void on(Object event) {
            received.add(event);
        }
    }

    static class Common {
        @Bean
        Events events() {
            return new Events();
        }

        @Bean
        Rule rule(@Value("${rule:full}") String rule) {
            return switch (rule) {
                case "capped" -> new Capped();
                case "rejecting" -> new Rejecting();
                default -> new InFull();
            };
        }
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class First extends Common {
        @Bean
        Book book(Rule rule) {
            return new Book(rule);
        }

        @Bean
        Till till(Book book) {
            return (id, amount, note) -> book.pay(id, new Payment(amount), null);
        }
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Second extends Common {
        @Bean
        NotedBook book(Rule rule) {
            return new NotedBook(rule);
        }

        @Bean
        Till till(NotedBook book) {
            return (id, amount, note) -> book.pay(id, new NotedPayment(amount, note), null);
        }
    }

    record Payment(long amount) {}

    static class Book implements Queries {

        private final Rule rule;

        @ReplicatedState
        private final StoredMap<String, Payment> payments = StoredMap.create();

        private final StoredIndex<ByAmount, String, Payment> byAmount = payments.index(ByAmount.class);

        @ReplicatedState
        private final List<Integer> ballast = new ArrayList<>();

        @ReplicatedState
        private long total;

        Book(Rule rule) {
            this.rule = rule;
        }

        @ReplicatedCommand("book.pay")
        public void pay(@IdempotencyKey String id, Payment payment, CommandContext context) {
            long booked = rule.book(payment.amount());
            payments.put(id, new Payment(booked));
            if (booked != payment.amount()) {
                payments.put(id + " capped", new Payment(0));
            }
            total += booked;
            context.publish(new Booked(id, booked));
        }

        @Override
        @ReplicatedCommand("book.fill")
        public void fill(int entries, int heapValues) {
            IntStream.range(0, entries).forEach(i -> payments.put("old " + i, new Payment(0)));
            IntStream.range(0, heapValues).forEach(ballast::add);
        }

        @Override
        @ReplicatedQuery
        public long total() {
            return total;
        }

        @Override
        @ReplicatedQuery(ReadConsistency.LOCAL)
        public long localTotal() {
            return total;
        }

        @Override
        @ReplicatedQuery
        public List<String> idsOf(long amount) {
            return byAmount.get(new ByAmount(amount)).map(Map.Entry::getKey).toList();
        }

        @Override
        @ReplicatedQuery
        public void visit(LongConsumer amounts) {
            payments.values().forEach(payment -> amounts.accept(payment.amount()));
        }
    }

    record NotedPayment(long amount, @Nullable String note) {}

    static class NotedBook implements Queries {

        private final Rule rule;

        @ReplicatedState
        private final StoredMap<String, NotedPayment> payments = StoredMap.create();

        private final StoredIndex<ByAmount, String, NotedPayment> byAmount = payments.index(ByAmount.class);

        @ReplicatedState
        private final List<Integer> ballast = new ArrayList<>();

        @ReplicatedState
        private long total;

        NotedBook(Rule rule) {
            this.rule = rule;
        }

        @ReplicatedCommand("book.pay")
        public void pay(@IdempotencyKey String id, NotedPayment payment, CommandContext context) {
            long booked = rule.book(payment.amount());
            payments.put(id, new NotedPayment(booked, payment.note()));
            if (booked != payment.amount()) {
                payments.put(id + " capped", new NotedPayment(0, null));
            }
            total += booked;
            context.publish(new Booked(id, booked));
        }

        @Override
        @ReplicatedCommand("book.fill")
        public void fill(int entries, int heapValues) {
            IntStream.range(0, entries).forEach(i -> payments.put("old " + i, new NotedPayment(0, null)));
            IntStream.range(0, heapValues).forEach(ballast::add);
        }

        @ReplicatedCommand("book.tip")
        public long tip(long amount) {
            total += amount;
            return total;
        }

        @Override
        @ReplicatedQuery
        public long total() {
            return total;
        }

        @Override
        @ReplicatedQuery(ReadConsistency.LOCAL)
        public long localTotal() {
            return total;
        }

        @Override
        @ReplicatedQuery
        public List<String> idsOf(long amount) {
            return byAmount.get(new ByAmount(amount)).map(Map.Entry::getKey).toList();
        }

        @Override
        @ReplicatedQuery
        public void visit(LongConsumer amounts) {
            payments.values().forEach(payment -> amounts.accept(payment.amount()));
        }
    }
}
