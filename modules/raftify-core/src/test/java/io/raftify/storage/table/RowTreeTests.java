package io.raftify.storage.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.testing.TestRounds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares a tree and its copies with sorted maps, while it grows by several levels and becomes empty again. */
@NullMarked
class RowTreeTests {

    private static final long TABLE = 300;

    enum KeyPattern {
        ASCENDING,
        DESCENDING,
        RANDOM,
        /** Keys of 1 to 12 bytes with many zeros, whose abbreviations are often equal. */
        SIMILAR,
        /** Keys of a record with four numbers, of which neighbors share the first ones. */
        COMPOSITE
    }

    private record Compared(RowTree tree, NavigableMap<byte[], byte[]> model) {

        Compared copy() {
            return new Compared(tree.copy(), new TreeMap<>(model));
        }
    }

    private final long seed = Long.getLong("raftify.test.seed", 102);
    private final Random random = new Random(seed);
    private final List<Compared> copies = new ArrayList<>();
    private long keys;

    @ParameterizedTest
    @EnumSource
    void treeAndItsCopiesMatchTheirModels(KeyPattern pattern) throws IOException {
        System.out.println("-Draftify.test.seed=" + seed);
        int rows = TestRounds.of(2_000, 25_000);
        Compared changing = new Compared(new RowTree(), new TreeMap<>(Keys.ORDER));
        while (changing.model().size() < rows) {
            change(changing, pattern, random.nextInt(5) > 0, rows);
        }
        assertMatches(changing, pattern);
        while (!changing.model().isEmpty()) {
            change(changing, pattern, random.nextInt(5) == 0, rows);
        }
        assertMatches(changing, pattern);

        assertThat(copies).isNotEmpty();
        for (Compared copy : copies) {
            for (int step = 0; step < 100; step++) {
                change(copy, key(pattern), random.nextBoolean());
            }
        }
        for (Compared copy : copies) {
            assertMatches(copy, pattern);
        }
    }

    private void change(Compared changing, KeyPattern pattern, boolean put, int rows) {
        if (random.nextInt(rows / 4) == 0) {
            copies.add(changing.copy());
        }
        NavigableMap<byte[], byte[]> model = changing.model();
        byte[] key = key(pattern);
        if (!model.isEmpty() && (random.nextInt(8) == 0) == put) {
            key = Objects.requireNonNullElse(model.ceilingKey(key), model.firstKey());
        }
        change(changing, key.clone(), put);
    }

    private static void change(Compared changing, byte[] key, boolean put) {
        byte[] value = new byte[1];
        assertThat(changing.tree().get(key)).isSameAs(changing.model().get(key));
        if (put) {
            assertThat(changing.tree().put(key, value))
                    .isSameAs(changing.model().put(key, value));
        } else {
            assertThat(changing.tree().remove(key)).isSameAs(changing.model().remove(key));
        }
    }

    private void assertMatches(Compared compared, KeyPattern pattern) throws IOException {
        RowTree tree = compared.tree();
        NavigableMap<byte[], byte[]> model = compared.model();
        assertThat(tree.size()).isEqualTo(model.size());
        List<byte[]> visited = new ArrayList<>();
        Rows all = tree.rows(Keys.MIN, false);
        for (Row row = all.next(); row != null; row = all.next()) {
            visited.add(row.value());
        }
        assertThat(visited.equals(List.copyOf(model.values()))).isTrue();
        List<byte[]> starts = new ArrayList<>(List.of(Keys.MIN, Keys.prefix(TABLE), Keys.prefix(TABLE + 1), Keys.MAX));
        for (int i = 0; i < 2; i++) {
            starts.add(key(pattern));
            starts.add(Objects.requireNonNullElse(model.floorKey(key(pattern)), Keys.MIN));
        }
        for (byte[] start : starts) {
            assertRows(tree.rows(start, false), model.tailMap(start, true));
            assertRows(tree.rows(start, true), model.headMap(start, true).descendingMap());
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private static void assertRows(Rows rows, Map<byte[], byte[]> expected) throws IOException {
        int differences = 0;
        for (Map.Entry<byte[], byte[]> entry : expected.entrySet()) {
            Row row = rows.next();
            if (row == null || !Arrays.equals(row.key(), entry.getKey()) || row.value() != entry.getValue()) {
                differences++;
            }
        }
        assertThat(differences).isZero();
        assertThat(rows.next()).isNull();
    }

    private byte[] key(KeyPattern pattern) {
        byte[] key = switch (pattern) {
            case ASCENDING -> bytesOf(++keys);
            case DESCENDING -> bytesOf(--keys);
            case RANDOM -> bytesOf(random.nextLong());
            case SIMILAR -> similarKey();
            case COMPOSITE -> compositeKey();
        };
        return Keys.join(Keys.prefix(TABLE), key);
    }

    private byte[] compositeKey() {
        return ByteBuffer.allocate(4 * Long.BYTES)
                .putLong(random.nextInt(-1, 2))
                .putLong(random.nextInt(5))
                .putLong(random.nextInt(500))
                .putLong(random.nextInt(50))
                .array();
    }

    private byte[] similarKey() {
        byte[] key = new byte[1 + random.nextInt(12)];
        for (int i = 0; i < key.length; i++) {
            key[i] = random.nextBoolean() ? 0 : (byte) (random.nextInt(3) - 1);
        }
        return key;
    }

    private static byte[] bytesOf(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }
}
