package io.raftify.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.LeaderEffect;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.cli.DataDirectories.Run;
import io.raftify.replication.StoredMap;
import io.raftify.storage.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Damages files and compares the dump with a model: every printed row is right, and every missing row lies in a gap. */
@Tag("extended")
@NullMarked
class DumpDamageTests {

    private static final long SEED = Long.getLong("raftify.test.seed", 40);
    private static final JsonMapper JSON = new JsonMapper();
    private static final int KEYS = 2_000;
    private static final int PAGE = 4_096;
    private static final int TIMERS = 5;

    /** Enough for two levels of LMDB pages. */
    private static final String PADDING = "-".repeat(440);

    private static final Map<Row, String> model = new HashMap<>();

    @TempDir
    static Path root;

    private record Row(String owner, long key) {}

    record Key(long id) {}

    record Change(long key, String value) {}

    static class Shop {
        @ReplicatedState
        final StoredMap<Key, String> orders = StoredMap.create();

        @ReplicatedState
        final StoredMap<Long, String> recent = StoredMap.create();

        @ReplicatedState
        final Map<Long, String> heap = new TreeMap<>();

        /** An empty value removes the key. */
        @ReplicatedCommand("change")
        public void change(List<Change> changes, @Nullable CommandContext context) {
            recent.clear();
            heap.clear();
            for (Change change : changes) {
                if (change.value().isEmpty()) {
                    orders.remove(new Key(change.key()));
                } else {
                    orders.put(new Key(change.key()), change.value());
                }
            }
            changes.stream().limit(30).forEach(change -> recent.put(change.key(), change.value()));
            heap.putAll(recent);
            for (int i = 0; i < TIMERS; i++) {
                Objects.requireNonNull(context).schedule("remind", String.valueOf(i), Duration.ofDays(1));
            }
        }

        @LeaderEffect("remind")
        void remind(String key) {}
    }

    private enum Damage {
        BIT,
        TWO_BITS,
        ZEROED_PAGE,
        GARBAGE,
        TRUNCATION;

        byte[] applyTo(byte[] intact, int position, Random random) {
            byte[] bytes = intact.clone();
            int page = position / PAGE * PAGE;
            switch (this) {
                case BIT -> bytes[position] ^= (byte) (1 << random.nextInt(8));
                case TWO_BITS -> bytes[position] ^= (byte) (3 << random.nextInt(7));
                case ZEROED_PAGE -> Arrays.fill(bytes, page, Math.min(bytes.length, page + PAGE), (byte) 0);
                case GARBAGE ->
                    IntStream.range(position, Math.min(bytes.length, position + 16))
                            .forEach(at -> bytes[at] = (byte) random.nextInt());
                case TRUNCATION -> {
                    return Arrays.copyOf(bytes, position);
                }
            }
            return bytes;
        }
    }

    /** Several merges leave outdated blocks in the free pages. The last delta is merged in one directory, and not in the other. */
    @BeforeAll
    static void recordAll() throws IOException {
        System.out.println("Seed: " + SEED);
        Random random = new Random(SEED);
        Path merged = root.resolve("merged");
        byte[] beforeMerge = {};
        try (DumpedMember member = DumpedMember.start(merged, Shop.class, "--raftify.snapshot.shutdown-timeout=0")) {
            for (int round = 0; round < 5; round++) {
                List<Change> changes = new ArrayList<>();
                for (int i = 0; i < (round == 0 ? KEYS : KEYS / 5); i++) {
                    boolean removes = round > 0 && random.nextInt(4) == 0;
                    changes.add(new Change(
                            round == 0 ? i : random.nextInt(KEYS), removes ? "" : random.nextLong() + PADDING));
                }
                member.bean(Shop.class).change(changes, null);
                applyToModel(changes);
                beforeMerge = round == 0 ? beforeMerge : Files.readAllBytes(blockFile(merged));
                member.snapshot();
            }
            member.backUp(root.resolve("backup.zip"));
        }
        FileSystemUtils.copyRecursively(merged, root.resolve("unmerged"));
        Files.write(blockFile(root.resolve("unmerged")), beforeMerge);
    }

    private static void applyToModel(List<Change> changes) {
        model.keySet().removeIf(row -> !row.owner().equals("orders"));
        changes.forEach(change -> model.put(new Row("orders", change.key()), change.value()));
        model.values().removeIf(String::isEmpty);
        for (Change change : changes.subList(0, 30)) {
            model.put(new Row("recent", change.key()), change.value());
            model.put(new Row("heap", change.key()), change.value());
        }
        IntStream.range(0, TIMERS).forEach(key -> model.put(new Row("remind", key), ""));
    }

    private static Path blockFile(Path dataDir) throws IOException {
        return DurableFiles.list(dataDir.resolve("tables")).get(0);
    }

    private static Path snapshotFile(Path dataDir, String name) throws IOException {
        return DurableFiles.list(dataDir.resolve("snapshots")).get(0).resolve(name);
    }

    /** Returns the number of rows that are lost. */
    private static int check(Path source, String damage, String... options) {
        List<Object> arguments = new ArrayList<>(List.of("dump", source));
        arguments.addAll(List.of(options));
        Run dump = DataDirectories.run(arguments.toArray());
        String context = "Seed " + SEED + ", " + damage + ": " + dump.err();
        if (dump.err().contains("holds no snapshot")) {
            assertThat(dump.exitCode()).as(context).isEqualTo(1);
            return model.size();
        }
        Map<Row, String> missing = new HashMap<>(model);
        List<JsonNode> gaps = new ArrayList<>();
        List<JsonNode> lines = dump.out().lines().map(JSON::readTree).toList();
        for (JsonNode line : lines) {
            String type = line.path("type").asString();
            if (type.equals("gap")) {
                gaps.add(line);
            } else if (type.equals("entry") || type.equals("timer")) {
                Row row = new Row(ownerOf(line), keyOf(line.path("key")));
                assertThat(line.path("value").asString(""))
                        .as("%s, %s", row, context)
                        .isEqualTo(missing.remove(row));
            }
        }
        assertThat(dump.exitCode()).as(context).isEqualTo(gaps.isEmpty() ? 0 : 1);
        assertThat(lines.get(lines.size() - 1).path("gaps").asInt(-1))
                .as(context)
                .isEqualTo(gaps.size());
        assertThat(missing.keySet().stream()
                        .filter(row -> gaps.stream().noneMatch(gap -> covers(gap, row)))
                        .limit(5))
                .as(context)
                .isEmpty();
        return missing.size();
    }

    private static String ownerOf(JsonNode line) {
        return line.path(line.has("task") ? "task" : "field").asString("");
    }

    /** Without the state file, the component has no name. */
    private static long keyOf(JsonNode key) {
        return (key.isContainer() ? key.iterator().next() : key).asLong();
    }

    private static boolean covers(JsonNode gap, Row row) {
        if (gap.has("file")) {
            return gap.path("file").asString().equals("state")
                    ? row.owner().equals("heap")
                    : gap.path("file").asString().equals("tables");
        }
        return ownerOf(gap).equals(row.owner())
                && (!gap.has("after") || keyOf(gap.path("after")) < row.key())
                && (!gap.has("upTo") || keyOf(gap.path("upTo")) >= row.key());
    }

    private static int checkWith(Path source, Path file, byte[] damaged, String damage, String... options)
            throws IOException {
        byte[] intact = Files.readAllBytes(file);
        Files.write(file, damaged);
        try {
            return check(source, damage + " of " + root.relativize(file), options);
        } finally {
            Files.write(file, intact);
        }
    }

    private static int checkWith(Path source, Path file, Damage damage, int position, Random random)
            throws IOException {
        byte[] damaged = damage.applyTo(Files.readAllBytes(file), position, random);
        return checkWith(source, file, damaged, damage + " at " + position, "--doubtful");
    }

    @Test
    void intactSourcesGiveTheModel() {
        for (String source : List.of("merged", "unmerged", "backup.zip")) {
            assertThat(check(root.resolve(source), "no damage")).isZero();
            assertThat(DataDirectories.run("dump", root.resolve(source)).err()).doesNotContain("damaged");
        }
    }

    @Test
    void randomDamageNeverGivesAWrongRow() throws IOException {
        damageAtRandom(1);
    }

    @Test
    @Tag("slow")
    void muchRandomDamageNeverGivesAWrongRow() throws IOException {
        damageAtRandom(30);
    }

    private static void damageAtRandom(int rounds) throws IOException {
        Random random = new Random(SEED + rounds);
        Path archive = root.resolve("backup.zip");
        for (int round = 0; round < rounds; round++) {
            for (Damage damage : Damage.values()) {
                Path source = root.resolve(random.nextBoolean() ? "merged" : "unmerged");
                for (Path file :
                        List.of(blockFile(source), snapshotFile(source, "tables"), snapshotFile(source, "state"))) {
                    int lost = checkWith(source, file, damage, position(file, random), random);
                    if (damage == Damage.BIT) {
                        assertThat(lost).as("rows lost for one bit of %s", file).isZero();
                    } else if (damage != Damage.TRUNCATION && file.equals(blockFile(source))) {
                        assertThat(lost).as("rows lost for one page").isLessThan(80);
                    }
                }
                checkWith(archive, archive, damage, position(archive, random), random);
            }
        }
    }

    /** Headers are at the ends of files, and would rarely be hit otherwise. */
    private static int position(Path file, Random random) throws IOException {
        int size = (int) Files.size(file);
        return switch (random.nextInt(5)) {
            case 0 -> random.nextInt(400);
            case 1 -> size - 1 - random.nextInt(800);
            default -> random.nextInt(size);
        };
    }

    @Test
    void losingAPageOfTheTreeOrTheHeaderBlockCostsNoRow() throws IOException {
        Random random = new Random(SEED);
        for (Path source : List.of(root.resolve("merged"), root.resolve("unmerged"))) {
            ByteBuffer file =
                    ByteBuffer.wrap(Files.readAllBytes(blockFile(source))).order(ByteOrder.nativeOrder());
            int pageSize = file.getInt(40);
            List<Integer> branches = new ArrayList<>();
            for (int page = 0; page < file.limit(); page += pageSize) {
                int flags = file.getChar(page + 10);
                boolean isHeaderBlock = flags == 4 && file.getChar(page + 16 + 24) == 0;
                if (flags == 1) {
                    branches.add(page);
                }
                if (flags != 4 || isHeaderBlock) {
                    assertThat(checkWith(source, blockFile(source), Damage.ZEROED_PAGE, page, random))
                            .as("page at %d", page)
                            .isZero();
                    int position = page + (flags == 8 ? random.nextInt(152) : pageSize - 1 - random.nextInt(200));
                    assertThat(checkWith(source, blockFile(source), Damage.BIT, position, random))
                            .isZero();
                }
            }
            assertThat(branches).isNotEmpty();
        }
    }

    @Test
    void aLostFrameOfTheDeltaHidesTheOlderRowsOfItsRange() throws IOException {
        Path unmerged = root.resolve("unmerged");
        Path merged = root.resolve("merged");
        byte[] delta = Damage.ZEROED_PAGE.applyTo(
                Files.readAllBytes(snapshotFile(merged, "tables")), 10 * PAGE, new Random(SEED));

        assertThat(checkWith(unmerged, snapshotFile(unmerged, "tables"), delta, "a lost frame"))
                .isBetween(1, KEYS / 2);
        assertThat(checkWith(merged, snapshotFile(merged, "tables"), delta, "a lost frame"))
                .isZero();
    }

    @Test
    void mapsAreFoundByTheirDigestsWithoutTheManifest() throws IOException {
        Path merged = root.resolve("merged");

        assertThat(checkWith(merged, snapshotFile(merged, "tables"), new byte[0], "no content"))
                .isEqualTo(TIMERS);
    }

    @Test
    void storedRowsOutliveTheStateFile() throws IOException {
        Path source = root.resolve("unmerged");

        assertThat(checkWith(source, snapshotFile(source, "state"), new byte[0], "no content"))
                .isEqualTo(model.keySet().stream()
                        .filter(row -> row.owner().equals("heap"))
                        .count());
    }

    @Test
    void aLostWriteIsNotTakenForCurrent() throws IOException {
        Path merged = root.resolve("merged");
        byte[] old = Files.readAllBytes(blockFile(root.resolve("unmerged")));
        byte[] file = Files.readAllBytes(blockFile(merged));
        System.arraycopy(old, 2 * PAGE, file, 2 * PAGE, old.length / 2);
        byte[] delta = Files.readAllBytes(snapshotFile(merged, "tables"));
        Files.write(snapshotFile(merged, "tables"), Arrays.copyOf(delta, PAGE));
        try {
            assertThat(checkWith(merged, blockFile(merged), file, "lost writes"))
                    .isPositive();
        } finally {
            Files.write(snapshotFile(merged, "tables"), delta);
        }
    }

    @Test
    void aBackupLosesOnlyTheRowsNearItsDamage() throws IOException {
        Path archive = root.resolve("backup.zip");
        byte[] bytes = Files.readAllBytes(archive);
        Arrays.fill(bytes, bytes.length / 3, bytes.length / 3 + 64, (byte) -1);

        assertThat(checkWith(archive, archive, bytes, "garbage")).isBetween(1, KEYS / 3);
    }

    @Test
    void aDamagedLogIsAGapThatCostsNoRow() throws IOException {
        Path source = root.resolve("merged");
        Path log = DurableFiles.list(source.resolve("log")).stream()
                .filter(file -> file.toString().endsWith(".log"))
                .findFirst()
                .orElseThrow();
        byte[] intact = Files.readAllBytes(log);
        Files.write(log, Damage.ZEROED_PAGE.applyTo(intact, 0, new Random(SEED)));
        try {
            assertThat(check(source, "a damaged log")).isZero();
            assertThat(DataDirectories.run("dump", source).out())
                    .contains("\"commandsAfter\":null", "\"file\":\"log\"");
        } finally {
            Files.write(log, intact);
        }
    }
}
