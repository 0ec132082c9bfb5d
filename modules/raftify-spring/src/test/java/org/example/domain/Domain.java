package org.example.domain;

import io.raftify.annotation.Derived;
import io.raftify.annotation.Deterministic;
import jakarta.validation.Validator;
import jakarta.validation.constraints.FutureOrPresent;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;

/** Code outside the packages of the beans that use it. A line that must be reported ends in a comment with a part of the finding. */
@NullMarked
public final class Domain {

    private static final long STARTED = System.nanoTime();
    private static final Ids SHARED = new RandomIds();
    private static int created;

    private Domain() {}

    public static String uuid() {
        return UUID.randomUUID().toString(); // makes a random id
    }

    public static long started() {
        return STARTED; // kept in Domain.STARTED
    }

    public static long shared() {
        return SHARED.next();
    }

    public static int count() {
        return ++created; // not replicated (Domain.created)
    }

    public static String first(List<String> names) {
        return new HashSet<>(names).iterator().next(); // a HashSet
    }

    public static String least(List<String> names) {
        List<String> distinct = new ArrayList<>(new HashSet<>(names));
        Collections.sort(distinct);
        return distinct.get(0);
    }

    public static boolean isValid(Validator validator, Booking booking) {
        return validator.validate(booking).isEmpty(); // the constraint on Booking.day
    }

    public record Booking(@FutureOrPresent LocalDate day) {}

    public static void requireCurrent(long time) {
        if (time > System.currentTimeMillis()) { // requireCurrent(
            throw new IllegalArgumentException(String.format("%d is in the future", time));
        }
    }

    public static String label(String name, Random random) {
        return String.format("%s-%s", name, random.nextInt());
    }

    @Deterministic("only logged")
    public static long trace() {
        LongSupplier ticks = new LongSupplier() {
            @Override
            public long getAsLong() {
                return System.nanoTime();
            }
        };
        return ticks.getAsLong();
    }

    public interface Ids {
        long next();
    }

    public static class Counter implements Ids {
        private long last;

        @Override
        public long next() {
            return ++last; // by assigning Counter.last
        }
    }

    static class RandomIds implements Ids {
        @Override
        public long next() {
            return new Random().nextLong(); // draws random numbers
        }
    }

    public static class NotInjected implements Ids {
        @Override
        public long next() {
            return System.nanoTime();
        }
    }

    public static class Fixed extends NotInjected {
        @Override
        public long next() {
            return 1;
        }
    }

    public interface Rule {
        boolean allows(int amount);
    }

    public static class Limit implements Rule {
        private final int limit;

        public Limit(@Value("7") int limit) {
            this.limit = limit;
        }

        @Override
        public boolean allows(int amount) {
            return amount < limit;
        }
    }

    public interface Audit {
        void note(String text);
    }

    @Lazy
    public static class LazyAudit implements Audit {
        private final Map<String, List<String>> notes = new TreeMap<>(Map.of("all", new ArrayList<>()));

        @Override
        public void note(String text) {
            notes.values().forEach(list -> list.add(text)); // by add()
        }
    }

    public record WallTime(Clock clock) {
        public Instant now() {
            return Instant.now(clock); // reads the clock
        }
    }

    public record ClusterTime(Clock clock) {
        public Instant now() {
            return Instant.now(clock);
        }
    }

    public static final class Time {
        private static volatile InstantSource source = InstantSource.system();

        public static void use(InstantSource clock) {
            source = clock;
        }

        public static Instant now() {
            return source.instant();
        }
    }

    public static final class ForgottenTime {
        static InstantSource source = InstantSource.system();

        public static long now() {
            return source.millis(); // reads the clock
        }
    }

    public record Appender(List<String> target) {
        public void append(String text) {
            target.add(text);
        }
    }

    public enum Fee {
        NONE,
        DAILY {
            @Override
            public int cents() {
                return LocalDate.now(ZoneOffset.UTC).getDayOfMonth(); // reads the clock
            }
        };

        public int cents() {
            return 0;
        }
    }

    public static class Wiring {
        @Bean
        LongSupplier sequence() {
            AtomicLong last = new AtomicLong();
            return last::incrementAndGet; // a variable of a lambda
        }

        @Bean
        LongSupplier uptime() {
            return System::nanoTime;
        }
    }

    public static class Order {
        private final List<Integer> lines = new ArrayList<>();
        private transient int total;

        int views;
        String note = "";

        @Derived
        private int size;

        public int total() {
            if (total == 0) {
                total = lines.stream().mapToInt(line -> line).sum(); // by assigning Order.total
            }
            return total;
        }

        public int size() {
            size = size == 0 ? lines.size() : size;
            return size;
        }

        public List<Integer> sortedInPlace() {
            Collections.sort(lines); // by sort()
            return lines;
        }

        public List<Integer> lines() {
            return lines;
        }

        public void setViews(int more) {
            views += more; // by assigning Order.views
        }

        public void setNote(String text) {
            note += text;
        }

        public Order copy() {
            return new Order();
        }
    }

    public static class Customer {
        private int rank;

        public int rank() {
            return ++rank; // Customer.rank
        }
    }

    public static class Summary {
        private final Order order;
        private final List<Integer> lines = new ArrayList<>();

        public Summary(Order order) {
            this.order = order;
        }

        public Order order() {
            return order;
        }

        public List<Integer> lines() {
            lines.addAll(order.lines());
            Collections.sort(lines);
            return lines;
        }
    }
}
