package io.raftify.storage.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A filter that denies a stored key would let a payment run twice. The file's hooks put each step of a build beside a transaction. */
@NullMarked
@Timeout(60)
class AbsentKeysTests {

    /** The largest filter then has 1,024 words. */
    private static final int BUDGET_BYTES = 16 << 10;

    private static final int ROWS = 3_000;

    /** No row has a number from this one on. */
    private static final int ABSENT = 1 << 30;

    private interface Hook {
        void run() throws IOException;
    }

    private final FilterBudget budget = new FilterBudget(BUDGET_BYTES);
    private final AtomicInteger readsOfBuilds = new AtomicInteger();
    private volatile Hook beforeReadOfBuild = () -> {};
    private volatile Hook beforeWrite = () -> {};
    private volatile Hook afterWrite = () -> {};
    private Generation generation;
    private AbsentKeys absent;

    @BeforeEach
    void fill() throws IOException {
        generation = Generation.create(1, Path.of("tables"), new HookedFile(), 1, budget);
        absent = generation.absentKeys();
        put(ROWS, 2 * ROWS);
    }

    @AfterEach
    void closingFreesTheWholeBudget() {
        generation.close();
        awaitBuild();
        assertThat(budget.create(Long.MAX_VALUE)).isNotNull();
        assertThat(budget.create(Long.MAX_VALUE)).isNotNull();
        assertThat(budget.create(1)).isNull();
    }

    @Test
    void filterIsBuiltOnlyAfterLookupsOfAbsentKeys() throws IOException {
        assertStored(ROWS, 2 * ROWS);
        absent.renewIfDue();
        awaitBuild();
        assertThat(readsOfBuilds).hasValue(0);

        beginBuild();
        awaitBuild();

        assertThat(shareDenied()).isGreaterThan(0.95);
        assertStored(ROWS, 2 * ROWS);
    }

    @Test
    void transactionsAndLookupsContinueDuringABuild() throws IOException {
        CompletableFuture<Void> halfway = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        beforeReadOfBuild = () -> {
            if (readsOfBuilds.get() == 5) {
                halfway.complete(null);
                released.join();
            }
        };
        beginBuild();
        halfway.join();
        try {
            put(0, 100); // The scan has passed these keys.
            assertStored(ROWS, 2 * ROWS);
        } finally {
            released.complete(null);
        }
        awaitBuild();

        assertThat(shareDenied()).isGreaterThan(0.95);
        assertStored(0, 100);
    }

    @Test
    void buildThatBeginsWithinATransactionIncludesItsRows() throws IOException {
        beforeWrite = () -> {
            beginBuild();
            await().pollInterval(Duration.ofMillis(1)).until(() -> !absent.isBuilding() || isBuildWaiting());
        };
        put(0, 100);
        awaitBuild();

        assertThat(shareDenied()).isGreaterThan(0.95);
        assertStored(0, 100);
    }

    private static boolean isBuildWaiting() {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> isOfBuild(thread) && thread.getState() == Thread.State.WAITING);
    }

    @Test
    void keyIsInTheFilterBeforeItsRowCanBeRead() throws IOException {
        beginBuild();
        awaitBuild();
        afterWrite = () -> assertThat(IntStream.range(0, 100)).noneMatch(number -> absent.includes(hashOf(number)));

        put(0, 100);

        assertStored(0, 100);
    }

    @Test
    void failedBuildLeavesTheFilterOffAndIsNotRepeated() throws IOException {
        beforeReadOfBuild = () -> {
            if (readsOfBuilds.get() == 3) {
                throw new DamagedTablesException(Path.of("tables"), "a block does not match its checksum");
            }
        };
        for (int attempt = 0; attempt < 2; attempt++) {
            beginBuild();
            awaitBuild();
        }

        assertThat(readsOfBuilds).hasValue(3);
        assertThat(shareDenied()).isZero();
        put(0, 100);
        assertStored(ROWS, 2 * ROWS);
    }

    @Test
    void largestFilterIsRebuiltWhenDeletedKeysCrowdIt() throws IOException {
        for (int round = 1; round < 15; round++) {
            change(round * ROWS, (round + 1) * ROWS, Row.DELETED);
            put((round + 1) * ROWS, (round + 2) * ROWS);
            // The filter lets so few absent keys pass that this takes many lookups.
            for (int lookups = 0; lookups < 20; lookups++) {
                lookUpAbsentKeys();
            }
            absent.renewIfDue();
            awaitBuild();

            assertThat(shareDenied()).as("in round %d", round).isGreaterThan(0.85);
            assertStored((round + 1) * ROWS, (round + 2) * ROWS);
        }
    }

    @Test
    void fileWithTooManyKeysGetsNoFilterAndIsReadOnlyInPart() throws IOException {
        put(0, 100_000);
        for (int attempt = 0; attempt < 2; attempt++) {
            beginBuild();
            awaitBuild();
        }

        assertThat(shareDenied()).isZero();
        assertThat(readsOfBuilds.get()).isBetween(1, (int) (generation.header().bytes() / 4_096 / 2));
    }

    @Test
    void twoThreadsLoseNoBitsOfOneWord() {
        for (int round = 0; round < 200; round++) {
            KeyFilter filter = new KeyFilter(64);
            AtomicInteger started = new AtomicInteger();
            CompletableFuture<Void> other = CompletableFuture.runAsync(() -> addTogether(filter, started, 0));
            addTogether(filter, started, 256);
            other.join();

            assertThat(IntStream.range(0, 512)).allMatch(number -> filter.mayContain(hashOf(number)));
        }
    }

    private static void addTogether(KeyFilter filter, AtomicInteger started, int first) {
        long[] hashes = IntStream.range(first, first + 256)
                .mapToLong(AbsentKeysTests::hashOf)
                .toArray();
        started.incrementAndGet();
        while (started.get() < 2) {
            Thread.onSpinWait();
        }
        for (long hash : hashes) {
            filter.add(hash);
        }
    }

    private void beginBuild() throws IOException {
        lookUpAbsentKeys();
        absent.renewIfDue();
    }

    private void lookUpAbsentKeys() throws IOException {
        for (int number = ABSENT; number < ABSENT + 2 * AbsentKeys.MIN_WASTED_READS; number++) {
            assertThat(generation.get(key(number), hashOf(number))).isNull();
        }
    }

    private void awaitBuild() {
        await().pollInterval(Duration.ofMillis(1)).until(() -> !absent.isBuilding());
    }

    private double shareDenied() {
        return IntStream.range(ABSENT, ABSENT + 10_000)
                        .filter(number -> absent.includes(hashOf(number)))
                        .count()
                / 10_000.0;
    }

    private void assertStored(int from, int to) throws IOException {
        for (int number = from; number < to; number++) {
            assertThat(generation.get(key(number), hashOf(number))).isNotNull();
        }
    }

    private void put(int from, int to) throws IOException {
        change(from, to, new byte[40]);
    }

    private void change(int from, int to, byte[] value) throws IOException {
        List<Row> rows = IntStream.range(from, to)
                .mapToObj(number -> new Row(key(number), value))
                .toList();
        generation.merge(Rows.of(rows), Generation.NO_CHECKPOINT, 2, () -> {});
    }

    private static byte[] key(int number) {
        return Keys.join(
                Keys.prefix(1),
                ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
    }

    private static long hashOf(int number) {
        return KeyHash.of(key(number));
    }

    private static boolean isOfBuild(Thread thread) {
        return thread.getName().equals("raftify-key-filter");
    }

    private final class HookedFile implements BlockFile {

        private final BlockFile file = new HeapBlockFile();

        @Override
        public int blockBytes() {
            return file.blockBytes();
        }

        @Override
        public Map.@Nullable Entry<byte[], byte[]> ceiling(byte[] key) throws IOException {
            if (isOfBuild(Thread.currentThread())) {
                readsOfBuilds.incrementAndGet();
                beforeReadOfBuild.run();
            }
            return file.ceiling(key);
        }

        @Override
        public void write(List<byte[]> removed, SortedMap<byte[], byte[]> added) throws IOException {
            beforeWrite.run();
            file.write(removed, added);
            afterWrite.run();
        }

        @Override
        public void close() {
            file.close();
        }
    }
}
