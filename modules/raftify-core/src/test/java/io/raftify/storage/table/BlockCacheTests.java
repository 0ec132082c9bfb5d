package io.raftify.storage.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class BlockCacheTests {

    private static final int BLOCK_BYTES = 4_096;
    private static final int CACHE_BYTES = 32 * BLOCK_BYTES;

    /** Block n covers the keys above n times this, up to the next multiple. It has a row for every third of them. */
    private static final int KEYS_PER_BLOCK = 300;

    private final BlockCache cache = new BlockCache(this::read, BLOCK_BYTES, CACHE_BYTES);

    /** Keeps the collector from taking the block that the cache refers to weakly. */
    private final List<Block> reads = new ArrayList<>();

    private long fileSequence = 1;
    private Runnable afterRead = () -> {};

    /** A file of one block, which uses the reader's buffer as LMDB's file does. */
    private record FileOf(Block block) implements BlockFile {

        Block read(byte[] key, byte[] buffer) throws IOException {
            return Block.read(this, Path.of("tables"), 1, key, buffer);
        }

        @Override
        public int blockBytes() {
            return BLOCK_BYTES;
        }

        @Override
        public Map.Entry<byte[], byte[]> ceiling(byte[] key) {
            return Map.entry(block.high(), block.encoded());
        }

        @Override
        public Map.Entry<byte[], ByteBuffer> ceiling(byte[] key, byte[] buffer) {
            ByteBuffer target =
                    buffer.length < block.length() ? ByteBuffer.allocate(block.length()) : ByteBuffer.wrap(buffer);
            return Map.entry(block.high(), target.put(block.encoded()).flip());
        }

        @Override
        public void write(List<byte[]> removed, SortedMap<byte[], byte[]> added) {
            throw new UnsupportedOperationException("The cache only reads");
        }

        @Override
        public void close() {}
    }

    private Block read(byte[] key, byte[] buffer) throws IOException {
        Block block = new FileOf(blockOf(key)).read(key, buffer);
        reads.add(block);
        afterRead.run();
        return block;
    }

    private Block blockOf(byte[] key) {
        int low = (ByteBuffer.wrap(key).getInt() - 1) / KEYS_PER_BLOCK * KEYS_PER_BLOCK;
        RowBuffer rows = new RowBuffer();
        for (int row = low + 2; row < low + KEYS_PER_BLOCK; row += 3) {
            rows.add(new Row(key(row), key(-row)));
        }
        return new Block.Encoder(1, fileSequence, BLOCK_BYTES)
                .encode(key(low), key(low + KEYS_PER_BLOCK), rows.bytes().flip());
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    /** Returns how many of the blocks were read from the file. */
    private int lookUp(int from, int to) throws IOException {
        int before = reads.size();
        for (int block = from; block < to; block++) {
            assertThat(cache.covering(key(block * KEYS_PER_BLOCK + 1), fileSequence)
                            .sequence())
                    .isEqualTo(fileSequence);
        }
        return reads.size() - before;
    }

    @Test
    void blocksAreReadTwiceAndThenNoMore() throws IOException {
        assertThat(List.of(lookUp(0, 10), lookUp(0, 10), lookUp(0, 10))).containsExactly(10, 10, 0);
    }

    @Test
    void theLastBlockIsNotReadAgain() throws IOException {
        assertThat(List.of(lookUp(0, 1), lookUp(0, 1))).containsExactly(1, 0);
    }

    @Test
    void theLastBlockStaysOnlyIfItIsUsedAgainAndAgain() throws IOException {
        for (int use = 0; use < 4; use++) {
            lookUp(0, 1);
        }
        lookUp(1, 2);
        lookUp(1, 2);
        lookUp(2, 3);

        assertThat(List.of(lookUp(0, 1), lookUp(1, 2))).containsExactly(0, 1);
    }

    @Test
    void aScanEvictsNothing() throws IOException {
        lookUp(0, 10);
        lookUp(0, 10);

        lookUp(10, 500);

        assertThat(lookUp(0, 10)).isZero();
    }

    @Test
    void staysWithinItsBytesAndKeepsTheBlocksInUse() throws IOException {
        lookUp(0, 5);
        lookUp(0, 5);
        for (int from = 5; from < 505; from += 5) {
            lookUp(from, from + 5);
            lookUp(from, from + 5);
            assertThat(lookUp(0, 5)).isZero();
        }

        // A read that succeeded could replace a block that is not counted yet.
        afterRead = () -> {
            throw new IllegalStateException("The file is unreadable");
        };
        long cached = IntStream.range(0, 505)
                .filter(block -> catchThrowable(() -> lookUp(block, block + 1)) == null)
                .count();
        assertThat(cached * blockOf(key(1)).indexed().heapBytes()).isBetween(CACHE_BYTES / 2L, (long) CACHE_BYTES);
    }

    @Test
    void aFullCacheStillTakesBlocksThatBecomePopular() throws IOException {
        lookUp(0, 100);
        lookUp(0, 100);

        for (int pass = 0; pass < 200; pass++) {
            lookUp(100, 105);
        }

        assertThat(lookUp(100, 105)).isZero();
    }

    @Test
    void aTransactionOutdatesEveryBlock() throws IOException {
        lookUp(0, 10);
        lookUp(0, 10);

        fileSequence++;

        assertThat(lookUp(9, 10)).isOne();
        assertThat(lookUp(0, 9)).isEqualTo(9);
    }

    @Test
    void aReadThatATransactionOvertakesIsNotServedAfterThat() throws IOException {
        lookUp(0, 2);
        afterRead = () -> {
            afterRead = () -> {};
            fileSequence = 2;
            try {
                lookUp(5, 6);
            } catch (IOException impossible) {
                throw new AssertionError(impossible);
            }
        };

        assertThat(cache.covering(key(1), 1).sequence()).isOne();

        assertThat(cache.covering(key(1), 2).sequence()).isEqualTo(2);
    }

    @Test
    void laterReadsChangeNeitherAReturnedBlockNorAReturnedValue() throws IOException {
        byte[] value = cache.get(key(2), fileSequence);
        Block block = cache.covering(key(2), fileSequence);

        lookUp(1, 3);

        assertThat(value).isEqualTo(key(-2));
        assertThat(block.encoded()).isEqualTo(blockOf(key(2)).encoded());
    }

    @Test
    void theLastBlockIsReadAgainAfterAFailedReadHasOverwrittenIt() throws IOException {
        lookUp(0, 1);
        afterRead = () -> {
            throw new IllegalStateException("The block is damaged");
        };
        assertThat(catchThrowable(() -> lookUp(1, 2))).hasMessage("The block is damaged");
        afterRead = () -> {};

        assertThat(lookUp(1, 2)).isOne();
        assertThat(cache.get(key(2), fileSequence)).isEqualTo(key(-2));
    }

    @Test
    void aLargeBlockIsNotReadAgainWhileAnotherLookupIsUnderWay() throws IOException {
        BlockCache ofLargeBlocks = new BlockCache(this::read, BLOCK_BYTES / 100, CACHE_BYTES);
        assertThat(ofLargeBlocks.get(key(1), fileSequence)).isNull();
        afterRead = () -> {
            afterRead = () -> {};
            assertThatNoException().isThrownBy(() -> ofLargeBlocks.get(key(2), fileSequence));
        };

        assertThat(ofLargeBlocks.get(key(KEYS_PER_BLOCK + 1), fileSequence)).isNull();

        assertThat(reads).hasSize(2);
    }

    @Test
    void aClosedCacheKeepsNothing() throws IOException {
        lookUp(0, 10);
        lookUp(0, 10);

        cache.close();

        assertThat(List.of(lookUp(0, 10), lookUp(0, 10), lookUp(9, 10))).containsExactly(10, 10, 1);
    }

    @Test
    void threadsGetTheRightBlocksWhileOthersAreAddedAndEvicted() throws Exception {
        long seed = Long.getLong("raftify.test.seed", 102);
        System.out.println("-Draftify.test.seed=" + seed);
        List<Block> file = IntStream.range(0, 100)
                .mapToObj(block -> blockOf(key(block * KEYS_PER_BLOCK + 1)))
                .toList();
        BlockCache shared = new BlockCache(
                (key, buffer) ->
                        new FileOf(file.get((ByteBuffer.wrap(key).getInt() - 1) / KEYS_PER_BLOCK)).read(key, buffer),
                BLOCK_BYTES,
                CACHE_BYTES);
        List<Callable<Integer>> readers = LongStream.range(seed, seed + 4)
                .<Callable<Integer>>mapToObj(own -> () -> wrongAnswers(shared, file.size(), new Random(own)))
                .toList();
        ExecutorService threads = Executors.newFixedThreadPool(readers.size());
        try {
            for (Future<Integer> reader : threads.invokeAll(readers, 1, TimeUnit.MINUTES)) {
                assertThat(reader.get()).isZero();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private static int wrongAnswers(BlockCache shared, int blocks, Random random) throws IOException {
        int wrong = 0;
        for (int step = 0; step < 50_000; step++) {
            int row = 1 + random.nextInt(blocks * KEYS_PER_BLOCK);
            byte[] value = random.nextBoolean()
                    ? shared.get(key(row), 1)
                    : shared.covering(key(row), 1).get(key(row));
            if (!Arrays.equals(value, row % 3 == 2 ? key(-row) : null)) {
                wrong++;
            }
        }
        return wrong;
    }

    @Test
    void cachedBlocksFindTheSameRowsAsTheFile() throws IOException {
        long seed = Long.getLong("raftify.test.seed", 102);
        System.out.println("-Draftify.test.seed=" + seed);
        Random random = new Random(seed);
        for (int step = 0; step < 3_000; step++) {
            byte[] key = key(1 + random.nextInt(3 * KEYS_PER_BLOCK));
            Block cached = cache.covering(key, fileSequence);
            Block plain = blockOf(key);
            boolean descending = random.nextBoolean();

            assertThat(cached.encoded()).isEqualTo(plain.encoded());
            assertThat(cached.get(key)).isEqualTo(plain.get(key));
            List<Row> expected = new ArrayList<>();
            plain.ascending(Keys.MIN).forEachRemaining(row -> expected.add(descending ? 0 : expected.size(), row));
            expected.removeIf(row -> descending ? Keys.isBelow(key, row.key()) : Keys.isBelow(row.key(), key));
            for (Block block : List.of(cached, plain)) {
                List<byte[]> found = new ArrayList<>();
                (descending ? block.descending(key) : block.ascending(key))
                        .forEachRemaining(row -> found.add(row.key()));
                assertThat(found.toArray())
                        .isEqualTo(expected.stream().map(Row::key).toArray());
            }
        }
    }
}
