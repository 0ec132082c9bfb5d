package io.raftify.replication.state;

import io.raftify.annotation.Derived;
import io.raftify.annotation.Formerly;
import io.raftify.replication.encoding.SupportedValues.Fare;
import io.raftify.replication.encoding.SupportedValues.Level;
import io.raftify.replication.encoding.SupportedValues.Money;
import io.raftify.replication.encoding.SupportedValues.Payment;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Each field has a composed type and a value of it, for {@link TypeDescriptionsTests}. Add fields, and change none. */
@NullMarked
final class DescribedTypes {

    enum Status {
        OPEN,
        @Formerly("DONE")
        CLOSED,
        ARCHIVED
    }

    record Empty() {}

    record Renamed(String zone, @Formerly("cents") long price, Status status) {}

    record Box<T>(T value) {}

    record Pair<A, B>(B second, A first) {}

    record Repeated(Money net, Money gross, List<Money> taxes) {}

    record Tree(String name, List<Tree> children) {}

    record Team(List<Player> players) {}

    record Player(Optional<Team> team) {}

    record Key(Status status, Instant time, BigDecimal amount, Money money) {}

    record Wildcards(List<? extends Money> list, Map<String, ? extends Set<? extends Payment>> map) {}

    record Sorted(SortedSet<Status> statuses, SortedMap<String, SortedSet<Integer>> nested) {}

    static class Cell<T> {
        @Nullable T value;
    }

    static final class TransientCell<T> {
        static final int IGNORED = 1;

        int kept = 1;
        transient @Nullable T value;
    }

    static final class Subclass extends Cell<Money> {
        @Formerly("before")
        String after = "größe";

        int added = 7;
    }

    static final class Ranked implements Comparable<Ranked> {
        long rank = 7;
        Level level = Level.HIGH;

        @Override
        public int compareTo(Ranked other) {
            return Long.compare(rank, other.rank);
        }
    }

    static final class Tags extends ArrayList<String> {}

    sealed interface Result<T> {
        record Ok<T>(T value) implements Result<T> {}

        record Failed<T>(String reason, List<Money> refunds) implements Result<T> {}
    }

    @Formerly("Original")
    sealed interface Replaced {
        record Original(Status status) implements Replaced {}

        @Formerly("Older")
        record Newer(long amount) implements Replaced {}

        sealed interface Nested extends Replaced {
            record Leaf(SortedSet<Level> levels) implements Nested {}
        }
    }

    abstract static sealed class Shape {
        int id = 1;

        static final class Circle extends Shape {
            long radius = 2;
        }

        static non-sealed class Square extends Shape {
            long side = 3;
        }
    }

    static final class Order {
        final List<Line> lines = new ArrayList<>();
    }

    static final class Line {
        @Nullable Order order;
    }

    static final class Unit {
        static final Unit PIECE = new Unit("piece");

        final String name;

        private Unit(String name) {
            this.name = name;
        }
    }

    static final class Counters {
        final AtomicLong total = new AtomicLong(7);
        final Map<Key, AtomicInteger> byKey = new HashMap<>();
    }

    static final class Cached {
        long cents = 7;

        @Derived
        @Nullable String text;
    }

    private static final Money MONEY = new Money(700, "é".repeat(100));

    final Status renamedConstant = Status.CLOSED;
    final Empty empty = new Empty();
    final Renamed renamedComponent = new Renamed("a", 7, Status.OPEN);
    final Box<String> boxOfText = new Box<>("😀".repeat(50));
    final Box<Box<Integer>> boxOfBox = new Box<>(new Box<>(7));
    final Box<Payment> boxOfSealed = new Box<>(new Payment.Card("4111", 7));
    final Box<byte[]> boxOfBytes = new Box<>(new byte[100]);
    final Box<Optional<Fare>> boxOfOptional = new Box<>(Optional.of(new Fare(7, "EUR")));
    final Pair<Money, Level> pair = new Pair<>(Level.HIGH, MONEY);
    final Repeated repeated = new Repeated(MONEY, MONEY, List.of(MONEY, MONEY));
    final Tree recursive = new Tree("a", List.of(new Tree("b", List.of())));
    final Team mutuallyRecursive = new Team(List.of(new Player(Optional.empty())));
    final Key key = new Key(Status.ARCHIVED, Instant.EPOCH, BigDecimal.TEN, MONEY);
    final Wildcards wildcards = new Wildcards(List.of(MONEY), Map.of("a", Set.of(Payment.Cash.COINS)));
    final Sorted sorted = new Sorted(new TreeSet<>(Set.of(Status.OPEN)), new TreeMap<>());
    final Cell<Status> cell = new Cell<>();
    final TransientCell<Money> transientCell = new TransientCell<>();
    final TransientCell<SortedSet<Level>> transientSorted = new TransientCell<>();
    final Subclass subclass = new Subclass();
    final Tags collectionSubclass = new Tags();
    final Result<Money> genericSealed = new Result.Ok<>(MONEY);
    final Replaced replaced = new Replaced.Newer(7);
    final Shape sealedClass = new Shape.Circle();
    final Optional<Money> optionalRecord = Optional.of(MONEY);
    final Money[] arrayOfRecords = {MONEY};
    final long[][] matrix = {{1, 2}, {}};
    final List<Payment> listOfSealed = List.of(new Payment.Free(), Payment.Cash.NOTES);
    final Set<Money> setOfRecords = Set.of(MONEY, new Money(1, "EUR"));
    final Map<Key, List<Money>> recordKeys = Map.of(key, List.of(MONEY));
    final HashMap<String, Set<Level>> concreteMap = new HashMap<>(Map.of("a", Set.of(Level.LOW)));
    final Map<Status, Long> sortedByInitialValue = new TreeMap<>(Map.of(Status.OPEN, 1L));
    final Map<Status, Money> enumMap = new EnumMap<>(Map.of(Status.CLOSED, MONEY));
    final SortedSet<Ranked> sortedClasses = new TreeSet<>(Set.of(new Ranked()));
    final PriorityQueue<Ranked> priorityQueue = new PriorityQueue<>(List.of(new Ranked()));

    // Recorded with preview 5.
    final Order linkedEntities = new Order();
    final Unit constant = Unit.PIECE;
    final Counters atomicNumbers = new Counters();
    final Cached derivedField = new Cached();
    final SortedSet<String> withComparator = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
}
