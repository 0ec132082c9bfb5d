package io.raftify.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.fuzz.Fuzz;
import io.raftify.storage.DamagedException;
import io.raftify.storage.LogBounds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What a disk may hold if power fails. The files are taken before each write, when it waits to be synced, and when it has returned. What
 * was written but not synced may be there in any part and in any order, sector by sector; a file that grew may have any length in between;
 * and files that were deleted afterwards may be there again.
 *
 * <p>Whatever is there, everything of before the write is there too, and the write itself wholly or not at all.
 */
@Tag("slow")
class PowerCutTest {

    private static final String RECORD = "vote";
    private static final int SECTOR = 512;
    private static final int FULL_AT = 20_000;
    private static final int WRITES = 120;
    private static final int CUTS = Integer.getInteger("raftify.test.torn-writes", 1_000);
    private static final long SEED = Fuzz.seed();

    @TempDir
    Path directory;

    private final Random random = new Random(SEED);
    private Map<String, byte[]> waiting = Map.of();

    /** All that a member's promises rest on. */
    private record Stored(LogBounds bounds, List<String> entries, String record) {

        static Stored in(LogFiles log) throws IOException, DamagedException {
            List<String> entries = new ArrayList<>();
            for (long index = log.bounds().first(); index <= log.bounds().last(); index++) {
                entries.add(HexFormat.of().formatHex(log.entry(index)));
            }
            return new Stored(log.bounds(), entries, Arrays.toString(log.record(RECORD)));
        }

        @Override
        public String toString() {
            return bounds + ", " + record;
        }
    }

    /** The files before a write, before its sync, and after it; and what was there before and after. */
    private record Write(
            Map<String, byte[]> before,
            Map<String, byte[]> waiting,
            Map<String, byte[]> after,
            Stored stored,
            Stored acknowledged) {}

    private static Map<String, byte[]> read(Path log) {
        Map<String, byte[]> content = new TreeMap<>();
        try (Stream<Path> files = Files.list(log)) {
            for (Path file : files.toList()) {
                content.put(file.getFileName().toString(), Files.readAllBytes(file));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return content;
    }

    private List<Write> writes() throws Exception {
        Path live = Files.createDirectory(directory.resolve("live"));
        List<Write> writes = new ArrayList<>();
        try (LogFiles log = LogFiles.open(live, FULL_AT, file -> waiting = read(live))) {
            step(log, 0);
            while (writes.size() < WRITES) {
                Map<String, byte[]> before = read(live);
                Stored stored = Stored.in(log);
                step(log, writes.size());
                writes.add(new Write(before, waiting, read(live), stored, Stored.in(log)));
            }
        }
        return writes;
    }

    /** Appends, truncations at both ends, records. */
    private void step(LogFiles log, int number) throws IOException {
        LogBounds all = log.bounds();
        switch (number % 8) {
            case 5 -> log.write(all.from(all.first() + (all.last() - all.first()) / 2), frame -> {});
            case 6 -> log.write(all.upTo(all.last() - 1), frame -> {});
            case 7 -> log.write(null, frame -> frame.addRecord(RECORD, bytes(20)));
            default ->
                log.write(null, frame -> {
                    for (int i = 0; i <= random.nextInt(6); i++) {
                        frame.add(Frame.ENTRY, bytes(random.nextInt(random.nextInt(5) == 0 ? 12_000 : 300)));
                    }
                });
        }
    }

    private byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    /** Each sector as it was or as it became, by chance. */
    private Map<String, byte[]> torn(Map<String, byte[]> before, Map<String, byte[]> after) {
        double share = random.nextDouble();
        Map<String, byte[]> torn = new TreeMap<>(before);
        after.forEach((name, content) -> {
            byte[] old = before.getOrDefault(name, new byte[0]);
            int length = old.length + random.nextInt(Math.max(0, content.length - old.length) + 1);
            byte[] mixed = Arrays.copyOf(old, length);
            for (int at = 0; at < length; at += SECTOR) {
                if (random.nextDouble() < share) {
                    System.arraycopy(content, at, mixed, at, Math.min(SECTOR, length - at));
                }
            }
            if (before.containsKey(name) || random.nextBoolean()) {
                torn.put(name, mixed);
            }
        });
        return torn;
    }

    /** What a member finds that starts on this. */
    private Stored found(Map<String, byte[]> files) throws Exception {
        Path path = Files.createTempDirectory(directory, "cut");
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            Files.write(path.resolve(file.getKey()), file.getValue());
        }
        Stored found;
        try (LogFiles log = LogFiles.open(path, 1 << 20, file -> {})) {
            found = Stored.in(log);
            log.write(null, frame -> frame.add(Frame.ENTRY, new byte[10]));
        }
        try (LogFiles log = LogFiles.open(path, 1 << 20, file -> {})) {
            assertThat(log.entry(found.bounds.last() + 1)).isEqualTo(new byte[10]);
        }
        return found;
    }

    @Test
    void before_a_sync_has_returned_either_all_of_the_write_is_there_or_nothing() throws Exception {
        System.out.println("seed " + SEED);
        List<Write> writes = writes();
        int nothing = 0;
        for (int i = 0; i < CUTS; i++) {
            Write write = writes.get(i % writes.size());
            Stored found = found(torn(write.before, write.waiting));
            assertThat(found).as("cut %d", i).isIn(write.stored, write.acknowledged);
            nothing += found.equals(write.stored) ? 1 : 0;
        }
        assertThat(nothing).isBetween(1, CUTS - 1);
    }

    @Test
    void after_a_sync_has_returned_everything_is_there() throws Exception {
        System.out.println("seed " + SEED);
        List<Write> writes = writes();
        for (int i = 0; i < CUTS; i++) {
            Write write = writes.get(i % writes.size());
            assertThat(found(torn(write.waiting, write.after))).as("cut %d", i).isEqualTo(write.acknowledged);
        }
    }
}
