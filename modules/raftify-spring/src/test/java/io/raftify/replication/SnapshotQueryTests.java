package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.RaftNode;
import io.raftify.node.ReadUnavailableException;
import io.raftify.node.StateSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.io.Writer;
import java.time.Duration;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.annotation.Autowired;
import tools.jackson.databind.json.JsonMapper;

@NullMarked
class SnapshotQueryTests {

    static class Bank {

        @ReplicatedState
        final StoredMap<Integer, Long> accounts = StoredMap.create();

        @ReplicatedState
        final StoredMap<Integer, Long> fees = StoredMap.create();

        @ReplicatedState
        long charges;

        @ReplicatedCommand("open")
        public void open(int id) {
            accounts.put(id, 100L);
        }

        @ReplicatedCommand("charge")
        public void charge(int id) {
            accounts.merge(id, -10L, Long::sum);
            fees.put((int) charges++, 10L);
        }

        @ReplicatedCommand("clear")
        public void clear() {
            accounts.clear();
        }

        @ReplicatedQuery
        public long balance(int id) {
            return accounts.getOrDefault(id, 0L);
        }

        @ReplicatedQuery
        public long charges() {
            return charges;
        }

        @ReplicatedQuery(snapshot = true)
        public long total(Runnable afterEach) {
            return sum(afterEach);
        }

        @ReplicatedQuery(snapshot = true)
        public CompletableFuture<Long> totalLater(Runnable afterEach) {
            return CompletableFuture.completedFuture(sum(afterEach));
        }

        @ReplicatedQuery
        public CompletableFuture<Long> balanceLater(int id) {
            return CompletableFuture.completedFuture(accounts.get(id));
        }

        @ReplicatedQuery(snapshot = true, snapshotTimeout = "50ms")
        public long totalOrZero(Runnable before) {
            try {
                before.run();
                return sum(() -> {});
            } catch (RuntimeException ignored) {
                return 0;
            }
        }

        @ReplicatedQuery(snapshot = true)
        public void visit(Function<Map<Integer, Long>, @Nullable Object> visitor) {
            var unused = visitor.apply(accounts);
        }

        @ReplicatedQuery(snapshot = true)
        public Iterator<Long> leak() {
            return accounts.values().iterator();
        }

        private long sum(Runnable afterEach) {
            long sum = 0;
            for (long balance : accounts.values()) {
                sum += balance;
                afterEach.run();
            }
            return sum + 10L * fees.size();
        }

        @Override
        public String toString() {
            return charges + " charges";
        }
    }

    private static void withBank(Consumer<Bank> test) {
        context(Bank.class).run(context -> {
            Bank bank = context.getBean(Bank.class);
            IntStream.range(0, 5).forEach(bank::open);
            test.accept(bank);
        });
    }

    private static void onAnotherThread(Runnable work) {
        CompletableFuture.runAsync(work, task -> new Thread(task).start())
                .orTimeout(1, TimeUnit.MINUTES)
                .join();
    }

    @Test
    void readsAllMapsAsTheyWereWhileCommandsAndQueriesContinue() {
        withBank(bank -> {
            AtomicInteger rounds = new AtomicInteger();
            long total = bank.total(() -> onAnotherThread(() -> {
                if (rounds.incrementAndGet() == 3) {
                    bank.clear();
                }
                bank.open(4);
                bank.open(9);
                bank.charge(4);
                assertThat(bank.balance(4)).isEqualTo(90);
            }));

            assertThat(total).isEqualTo(500);
            assertThat(rounds).hasValue(5);
            assertThat(bank.total(() -> {})).isEqualTo(240);
        });
    }

    @Test
    void nestedQueryReadsTheSnapshot() {
        withBank(bank -> bank.total(() -> {
            onAnotherThread(() -> bank.charge(0));
            assertThat(bank.balance(0)).isEqualTo(100);
            assertThat(bank.total(() -> {})).isEqualTo(500);
        }));
    }

    @Test
    void nestedQueryOfHeapStateIsRejected() {
        withBank(bank -> assertThatIllegalStateException()
                .isThrownBy(() -> bank.total(bank::charges))
                .withMessageContainingAll("charges()", "inside a snapshot query", "Bank.charges"));
    }

    @Test
    void cannotWriteOrLeakItsSnapshot() {
        withBank(bank -> {
            assertThatIllegalStateException()
                    .isThrownBy(() -> bank.total(bank::clear))
                    .withMessageContaining("BulkChange");
            assertThatIllegalStateException()
                    .isThrownBy(() -> bank.visit(accounts -> accounts.put(1, 1L)))
                    .withMessageContaining("outside a command");
            assertThatIllegalStateException()
                    .isThrownBy(() -> bank.leak().next())
                    .withMessageContaining("outside a command or query");
        });
    }

    @Test
    void failsAfterItsTimeoutEvenIfItCatchesTheException() {
        withBank(bank -> {
            Runnable readUntilItFails = () -> await().pollInSameThread()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> catchThrowable(() -> bank.balance(0)) != null);

            assertThatExceptionOfType(ReadUnavailableException.class)
                    .isThrownBy(() -> bank.totalOrZero(readUntilItFails))
                    .withMessageContainingAll("50 ms", "snapshotTimeout");
            assertThat(bank.total(() -> {})).isEqualTo(500);
        });
    }

    @Test
    void asynchronousOnesDoNotDelayOtherAsynchronousCalls() {
        withBank(bank -> {
            CountDownLatch busy = new CountDownLatch(1);
            Set<Thread> running = ConcurrentHashMap.newKeySet();
            List<CompletableFuture<Long>> totals = Stream.generate(() -> bank.totalLater(() -> {
                        running.add(Thread.currentThread());
                        // Unlike join(), a latch does not tell the pool that it blocks.
                        assertThatCode(busy::await).doesNotThrowAnyException();
                    }))
                    .limit(8)
                    .toList();
            try {
                await().atMost(Duration.ofMinutes(1)).until(() -> running.size() == 8);
                assertThat(bank.balanceLater(1))
                        .succeedsWithin(Duration.ofMinutes(1))
                        .isEqualTo(100L);
            } finally {
                busy.countDown();
            }
            assertThat(totals)
                    .allSatisfy(total -> assertThat(total)
                            .succeedsWithin(Duration.ofMinutes(1))
                            .isEqualTo(500L));
        });
    }

    static class Base {

        @ReplicatedState
        final Map<String, Long> rates = new TreeMap<>();

        @ReplicatedState
        long next;

        @ReplicatedCommand("advance")
        public void advance() {
            next++;
        }

        @ReplicatedQuery
        public long next() {
            return next;
        }
    }

    static class ReadsAScalar extends Base {
        @ReplicatedQuery(snapshot = true)
        public long report() {
            return Stream.of(1).mapToLong(one -> plusNext(one)).sum();
        }

        private long plusNext(int value) {
            return value + next;
        }
    }

    static class ReadsAView extends Base {
        private final Set<String> currencies = rates.keySet();

        @ReplicatedQuery(snapshot = true)
        public int report() {
            return currencies.size();
        }
    }

    static class ReadsThroughALambda extends Base {
        @SuppressWarnings("UnnecessaryLambda")
        private final LongSupplier counter = () -> next;

        @ReplicatedQuery(snapshot = true)
        public long report() {
            return counter.getAsLong();
        }
    }

    static class ReadsThroughAComposedLambda extends Base {
        private final Comparator<Long> byDistance = Comparator.comparing(id -> Math.abs(id - next));

        @ReplicatedQuery(snapshot = true)
        public List<Long> report() {
            return Stream.of(1L, 2L).sorted(byDistance).toList();
        }
    }

    static class ReadsThroughALambdaInAMap extends Base {
        private final Map<String, LongSupplier> reports = new TreeMap<>();

        ReadsThroughALambdaInAMap() {
            reports.put("next", () -> next);
        }

        @ReplicatedQuery(snapshot = true)
        public long report(String name) {
            return Objects.requireNonNull(reports.get(name)).getAsLong();
        }
    }

    static class ReadsThroughACallback extends Base {
        private final IsIssued issued = new IsIssued();

        class IsIssued implements LongPredicate {
            @Override
            public boolean test(long id) {
                return id < next;
            }
        }

        @ReplicatedQuery(snapshot = true)
        public long report() {
            return LongStream.of(1, 2).filter(issued).count();
        }
    }

    static class ReadsThroughAHelper extends Base {
        private final Converter converter = new Converter(rates);

        record Converter(Map<String, Long> rates) {}

        @ReplicatedQuery(snapshot = true)
        public int report() {
            return converter.rates().size();
        }
    }

    static class ReadsAnotherBean {

        @Autowired
        @Nullable Base other;

        @ReplicatedQuery(snapshot = true)
        public long report() {
            return Objects.requireNonNull(other).next();
        }
    }

    static class ReadsStreamedState implements StreamedState {
        private int count;

        @ReplicatedCommand("count")
        public void count() {
            count++;
        }

        @ReplicatedQuery(snapshot = true)
        public int report() {
            return count;
        }

        @Override
        public StateSnapshot snapshot() {
            int captured = count;
            return out -> out.write(captured);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            count = in.read();
        }
    }

    static Stream<Arguments> readersOfHeapState() {
        return Stream.of(
                Arguments.of("Base.next", new Class<?>[] {ReadsAScalar.class}),
                Arguments.of("ReadsAView.currencies", new Class<?>[] {ReadsAView.class}),
                Arguments.of("Base.next", new Class<?>[] {ReadsThroughALambda.class}),
                Arguments.of("Base.next", new Class<?>[] {ReadsThroughAComposedLambda.class}),
                Arguments.of("Base.next", new Class<?>[] {ReadsThroughALambdaInAMap.class}),
                Arguments.of("Base.next", new Class<?>[] {ReadsThroughACallback.class}),
                Arguments.of("Base.rates", new Class<?>[] {ReadsThroughAHelper.class}),
                Arguments.of("Base.next", new Class<?>[] {ReadsAnotherBean.class, Base.class}),
                Arguments.of("ReadsStreamedState.count", new Class<?>[] {ReadsStreamedState.class}));
    }

    @ParameterizedTest
    @MethodSource("readersOfHeapState")
    void readingHeapStateFailsTheStart(String field, Class<?>[] beans) {
        context(beans)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("The snapshot query can read")
                        .hasStackTraceContaining(field));
    }

    static class Exports extends Base {

        @ReplicatedState
        final StoredMap<String, Long> stock = StoredMap.create();

        private final SortedMap<String, Long> late = stock.tailMap("m");
        private final JsonMapper json = new JsonMapper();
        private final Comparator<String> order = (a, b) -> b.compareTo(a);
        private final Map<String, String> labels = Map.of("pears", "Pears");

        @ReplicatedCommand("add")
        public void add(String item) {
            stock.put(item, ++next);
        }

        @ReplicatedQuery(snapshot = true)
        public void export(Writer out) {
            json.writeValue(
                    out,
                    late.keySet().stream()
                            .sorted(order)
                            .map(item -> labels.getOrDefault(item, item))
                            .toList());
        }
    }

    @Test
    void mayUseLibrariesConstantsAndViews() {
        context(Exports.class).run(context -> {
            Exports bean = context.getBean(Exports.class);
            List.of("apples", "nuts", "pears").forEach(bean::add);
            StringWriter out = new StringWriter();

            bean.export(out);

            assertThat(out).hasToString("[\"Pears\",\"nuts\"]");
            assertThat(context.getBean(RaftNode.class).warnings()).doesNotContainKey("checkSkipped");
        });
    }

    static class HasOtherCallbacks extends Base {
        final Comparator<Long> byDistance = Comparator.comparing(id -> Math.abs(id - next));
        private final Comparator<Long> bySize;

        HasOtherCallbacks() {
            Stream.generate(() -> next).close();
            bySize = Comparator.comparing(id -> Math.abs(id));
        }

        @ReplicatedQuery(snapshot = true)
        public List<Long> report() {
            return Stream.of(-2L, 1L).sorted(bySize).toList();
        }
    }

    @Test
    void callbacksInFieldsThatItDoesNotUseMayReadHeapState() {
        context(HasOtherCallbacks.class)
                .run(context -> assertThat(
                                context.getBean(HasOtherCallbacks.class).report())
                        .containsExactly(1L, -2L));
    }

    static class TimeoutWithoutSnapshot {
        @ReplicatedQuery(snapshotTimeout = "1m")
        public void report() {}
    }

    @Test
    void timeoutNeedsASnapshot() {
        context(TimeoutWithoutSnapshot.class)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("Add snapshot = true"));
    }
}
