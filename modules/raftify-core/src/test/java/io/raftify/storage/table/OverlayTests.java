package io.raftify.storage.table;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Compares an overlay with a {@link TreeMap}, before and after each event that seals its hash. */
@NullMarked
class OverlayTests {

    private static final long SEED = Long.getLong("raftify.test.seed", 1);

    private final Random random = new Random(SEED);

    @BeforeEach
    void printSeed() {
        System.out.println("-Draftify.test.seed=" + SEED);
    }

    @Test
    void randomChangesScansAndCopiesMatchTheModel() throws IOException {
        for (int round = 0; round < 150; round++) {
            Overlay overlay = new Overlay(false);
            NavigableMap<byte[], byte[]> model = new TreeMap<>(Keys.ORDER);
            Map<Overlay, NavigableMap<byte[], byte[]>> copies = new LinkedHashMap<>();
            int sharedBytes = random.nextInt(12);
            for (int left = random.nextInt(1_500); left > 0; left--) {
                byte[] key = key(sharedBytes);
                key = random.nextInt(3) == 0 ? Objects.requireNonNullElse(model.ceilingKey(key), key) : key;
                assertSameValue(overlay.get(key, KeyHash.of(key)), model.get(key));
                model.put(key, value());
                overlay.put(key, model.get(key));
                switch (random.nextInt(2_000)) {
                    case 0 -> copies.put(overlay.copy(), new TreeMap<>(model));
                    case 1 -> assertMatches(overlay, model, key(sharedBytes));
                    case 2 -> overlay = new Overlay(random.nextBoolean()).with(overlay);
                    default -> {}
                }
            }
            copies.put(overlay, model);
            for (Map.Entry<Overlay, NavigableMap<byte[], byte[]>> copy : copies.entrySet()) {
                assertMatches(copy.getKey(), copy.getValue(), Keys.MIN);
                assertMatches(copy.getKey(), copy.getValue(), key(sharedBytes));
            }
        }
    }

    @Test
    void hashTakesNoMoreRowsThanAScanCanSortQuickly() throws IOException {
        RowHash hash = new RowHash();
        for (int number = 0; number < RowHash.MAX_ROWS; number++) {
            assertThat(hash.offer(numbered(number * 0x9e3779b9), new byte[0])).isTrue();
        }
        assertThat(hash.offer(Keys.MAX, new byte[0])).isFalse();

        Rows sorted = hash.rows(Keys.MIN, false);
        byte[] last = Keys.MIN;
        for (Row row = sorted.next(); row != null; row = sorted.next()) {
            assertThat(Keys.isBelow(last, row.key())).isTrue();
            last = row.key();
        }
        assertThat(sorted.count()).isEqualTo(RowHash.MAX_ROWS);
    }

    @Test
    void valueThatKeepsGrowingDoesNotFillTheHeap() {
        Overlay overlay = new Overlay(false);
        for (int length = 0; length < PackedRows.MAX_ROW_BYTES / 2; length++) {
            overlay.put(numbered(1), new byte[length]);
        }

        assertThat(overlay.heapBytes()).isLessThan(32 << 10);
    }

    @Test
    void scanThatOverflowsTheStackHidesNoLaterRow() throws IOException {
        for (int spareFrames = 0; spareFrames < 40; spareFrames++) {
            Overlay overlay = new Overlay(false);
            NavigableMap<byte[], byte[]> model = new TreeMap<>(Keys.ORDER);
            for (int number = 0; number < 20; number++) {
                model.put(numbered(number), new byte[number]);
                overlay.put(numbered(number), new byte[number]);
                if (number == 10) {
                    // Also once with enough stack, so that no class is initialized near its end.
                    assertMatches(new Overlay(false).with(overlayOf(model)), model, Keys.MIN);
                    var unused = scanNearEndOfStack(overlay, spareFrames);
                }
            }
            assertMatches(overlay, model, Keys.MIN);
        }
    }

    private static Overlay overlayOf(Map<byte[], byte[]> rows) {
        Overlay overlay = new Overlay(false);
        rows.forEach(overlay::put);
        return overlay;
    }

    /** Returns the number of frames from the end of the stack to this one. */
    @SuppressWarnings("InfiniteRecursion") // It ends with the stack.
    private static int scanNearEndOfStack(Overlay overlay, int spareFrames) {
        int frames;
        try {
            frames = scanNearEndOfStack(overlay, spareFrames) + 1;
        } catch (StackOverflowError end) {
            return 0;
        }
        if (frames == spareFrames) {
            try {
                overlay.rows().drain();
            } catch (StackOverflowError expected) {
                return frames;
            } catch (IOException impossible) {
                throw new UncheckedIOException(impossible);
            }
        }
        return frames;
    }

    private static void assertMatches(Overlay overlay, NavigableMap<byte[], byte[]> model, byte[] start)
            throws IOException {
        for (boolean descending : new boolean[] {false, true}) {
            Rows rows = overlay.rows(start, descending);
            for (Map.Entry<byte[], byte[]> expected : (descending ? model.descendingMap() : model)
                    .tailMap(start, true)
                    .entrySet()) {
                Row row = rows.next();
                assertThat(row != null && Arrays.equals(row.key(), expected.getKey()))
                        .as("the next key is the expected one")
                        .isTrue();
                assertSameValue(row.value(), expected.getValue());
            }
            assertThat(rows.next()).isNull();
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private static void assertSameValue(byte @Nullable [] actual, byte @Nullable [] expected) {
        assertThat(Arrays.equals(actual, expected) && (actual == Row.DELETED) == (expected == Row.DELETED))
                .as("the value is the expected one")
                .isTrue();
    }

    /** Many keys extend others, also by zeros. */
    private byte[] key(int sharedBytes) {
        byte[] key = new byte[sharedBytes + 1 + random.nextInt(11)];
        for (int i = sharedBytes; i < key.length; i++) {
            key[i] = (byte) (random.nextInt(3) - 1);
        }
        return Keys.join(Keys.prefix(1), key);
    }

    private byte[] value() {
        if (random.nextInt(5) == 0) {
            return Row.DELETED;
        }
        byte[] value = new byte[random.nextInt(random.nextInt(300) == 0 ? 10_000 : 30)];
        random.nextBytes(value);
        return value;
    }

    private static byte[] numbered(int number) {
        return Keys.join(
                Keys.prefix(1),
                ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
    }
}
