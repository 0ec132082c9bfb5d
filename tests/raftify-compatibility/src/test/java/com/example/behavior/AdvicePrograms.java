package com.example.behavior;

import static com.example.behavior.Observations.happensWithin;
import static com.example.behavior.Observations.inBackground;
import static com.example.behavior.Observations.outcomeOf;
import static com.example.behavior.Observations.waitFor;
import static java.util.Objects.requireNonNull;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.test.ReplicatedBeanTest;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.resilience.annotation.ConcurrencyLimit;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;

/** Commands that call methods with Spring's advice. */
final class AdvicePrograms {

    private static final String RULES = "each kind of advice has a rule";

    private AdvicePrograms() {}

    @EnableResilientMethods
    static class SeatPicker {

        @Retryable(delay = 0)
        public int draw(Iterator<Integer> wishes, Set<Integer> taken) {
            int seat = wishes.next();
            if (taken.contains(seat)) {
                throw new IllegalStateException("Seat " + seat + " is taken.");
            }
            return seat;
        }
    }

    static class Hall {

        @ReplicatedState
        private final Set<Integer> taken = new TreeSet<>(Set.of(1));

        private final SeatPicker picker;

        Hall(SeatPicker picker) {
            this.picker = picker;
        }

        @ReplicatedCommand("hall.book")
        public String book(List<Integer> wishes) {
            int seat = picker.draw(wishes.iterator(), taken);
            taken.add(seat);
            return "seat " + seat;
        }
    }

    @Program(notices = RULES, onPreview4 = "seat 2", onPreview5 = "IllegalStateException")
    static String retryableHelperDrawsAFreeSeat(Applications applications) {
        Hall hall = applications.member(List.of(Hall.class, SeatPicker.class)).getBean(Hall.class);
        return outcomeOf(() -> hall.book(List.of(1, 2)));
    }

    @ReplicatedBeanTest({Hall.class, SeatPicker.class})
    static class HallInTheTestKit {

        @Test
        void books(@Autowired Hall hall, TestReporter reporter) {
            reporter.publishEntry(outcomeOf(() -> hall.book(List.of(1, 2))));
        }
    }

    @Program(notices = RULES, onPreview4 = "seat 2", onPreview5 = "IllegalStateException")
    static String retryableHelperInTheTestKit(Applications applications) {
        return Observations.reportOf(HallInTheTestKit.class);
    }

    @EnableCaching
    static class Tariffs {

        private final AtomicInteger computations = new AtomicInteger();

        @Cacheable("tariffs")
        public int of(String zone) {
            computations.incrementAndGet();
            return zone.length();
        }

        public int computations() {
            return computations.get();
        }
    }

    static class Fares {

        @ReplicatedState
        private int total;

        private final Tariffs tariffs;

        Fares(Tariffs tariffs) {
            this.tariffs = tariffs;
        }

        @ReplicatedCommand("fares.charge")
        public int charge(String zone) {
            total += tariffs.of(zone);
            return total;
        }
    }

    @Program(notices = RULES, onPreview4 = "computations: 1", onPreview5 = "computations: 2")
    static String warmedCacheableHelper(Applications applications) {
        ApplicationContext member =
                applications.member(List.of(Fares.class, Tariffs.class, ConcurrentMapCacheManager.class));
        member.getBean(Tariffs.class).of("north");
        member.getBean(Fares.class).charge("north");
        return "computations: " + member.getBean(Tariffs.class).computations();
    }

    @EnableAsync
    static class Audit {

        @ReplicatedState
        private long lastIndex;

        @Async
        @ReplicatedCommand("audit.note")
        public void note(@Nullable CommandContext context) {
            lastIndex = context == null ? -1 : context.index();
        }

        @ReplicatedQuery
        public long lastIndex() {
            return lastIndex;
        }
    }

    static class Audited {

        @ReplicatedState
        private long lastIndex;

        private final Audit audit;

        Audited(Audit audit) {
            this.audit = audit;
        }

        @ReplicatedCommand("audited.work")
        public long work(@Nullable CommandContext context) {
            audit.note(null);
            lastIndex = context == null ? -1 : context.index();
            return lastIndex;
        }
    }

    @Program(notices = RULES, onPreview4 = "in a later entry", onPreview5 = "in the same entry")
    static String asyncCommandThatACommandCalls(Applications applications) {
        ApplicationContext member = applications.member(List.of(Audited.class, Audit.class));
        Audit audit = member.getBean(Audit.class);
        long index = member.getBean(Audited.class).work(null);
        waitFor(() -> audit.lastIndex() != 0);
        return audit.lastIndex() > index ? "in a later entry" : "in the same entry";
    }

    @EnableResilientMethods
    static class Printer {

        private final AtomicInteger users = new AtomicInteger();

        @ConcurrencyLimit(1)
        public int print(Runnable job) {
            int atOnce = users.incrementAndGet();
            job.run();
            users.decrementAndGet();
            return atOnce;
        }
    }

    static class Receipts {

        @ReplicatedState
        private int printed;

        private final Printer printer;

        Receipts(Printer printer) {
            this.printer = printer;
        }

        @ReplicatedCommand("receipts.print")
        public int print() {
            return printer.print(() -> printed++);
        }
    }

    @Program(
            notices = RULES,
            onPreview4 = "users at once: 1",
            onPreview5 = "users at once: 2",
            wrongOnPreview5 = "A command used an object that a request had locked.")
    static String concurrencyLimitOfAHelper(Applications applications) {
        ApplicationContext member = applications.member(List.of(Receipts.class, Printer.class));
        Gate request = new Gate();
        var unused = inBackground(() -> member.getBean(Printer.class).print(request::pass));
        waitFor(() -> request.arrivals() == 1);
        CompletableFuture<Integer> command = inBackground(member.getBean(Receipts.class)::print);
        happensWithin(Duration.ofSeconds(5), command::isDone);
        request.open();
        return "users at once: " + command.join();
    }

    static class Ticket {
        public String owner = "ann";
    }

    @EnableCaching
    static class Desk {

        @CacheEvict(cacheNames = "tickets", key = "#ticket.owner", beforeInvocation = true)
        public void reassign(Ticket ticket, String owner) {
            ticket.owner = owner;
        }
    }

    static class Tickets {

        @ReplicatedState
        private Ticket ticket = new Ticket();

        private final Desk desk;

        Tickets(Desk desk) {
            this.desk = desk;
        }

        @ReplicatedCommand("tickets.reassign")
        public void reassign(String owner) {
            desk.reassign(ticket, owner);
        }
    }

    @Program(
            notices = RULES,
            onPreview4 = "evicts the former owner",
            onPreview5 = "keeps the former owner",
            wrongOnPreview5 = "The former owner's cached list kept the ticket.")
    static String evictionBeforeTheInvocation(Applications applications) {
        ApplicationContext member =
                applications.member(List.of(Tickets.class, Desk.class, ConcurrentMapCacheManager.class));
        Cache cache = requireNonNull(member.getBean(CacheManager.class).getCache("tickets"));
        cache.put("ann", "her tickets");
        member.getBean(Tickets.class).reassign("bob");
        return cache.get("ann") == null ? "evicts the former owner" : "keeps the former owner";
    }
}
