package io.raftify.cli.legacy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftify.cli.DataDirectories;
import io.raftify.cli.migration.MigrationException;
import io.raftify.storage.StoreReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LegacyFuzzTests {

    private static final int ROUNDS = Integer.getInteger("raftify.test.fuzz-inputs", 1_000);
    private static final long SEED = Long.getLong("raftify.test.seed", 1);
    private static final int PAGE_BYTES = 4_096;

    private final Random random = new Random(SEED);

    @TempDir
    Path directory;

    @BeforeEach
    void unpack() throws IOException {
        System.out.println("Seed: " + SEED);
        DataDirectories.unpack("ledger", directory);
    }

    @Test
    void damagedLogIsRejectedOrReadUnchanged() throws IOException {
        Path member = directory.resolve("n1");
        Path file = member.resolve("log/data.mdb");
        byte[] original = Files.readAllBytes(file);
        List<Object> expected = content(member);
        int rejected = 0;
        for (int round = 0; round < ROUNDS; round++) {
            // Half of the damage is in page headers, which have no checksum.
            int at = random.nextInt(original.length / PAGE_BYTES) * PAGE_BYTES
                    + random.nextInt(random.nextBoolean() ? 160 : PAGE_BYTES);
            damage(file, original, at);
            try {
                assertThat(content(member)).as("damage at byte %d", at).isEqualTo(expected);
            } catch (MigrationException e) {
                rejected++;
            }
        }
        assertThat(rejected).isPositive();
    }

    /** Bypasses the file's checksum, which would reject all of these. */
    @Test
    void malformedSnapshotFailsOnlyWithIoExceptions() throws IOException {
        Path file = directory.resolve("n2/snapshots/snapshot_12/state");
        byte[] original = Files.readAllBytes(file);
        int rejected = 0;
        for (int round = 0; round < ROUNDS; round++) {
            damage(file, original, random.nextInt(original.length));
            try {
                new LegacySnapshot(12, false).write(file, OutputStream.nullOutputStream());
            } catch (IOException e) {
                rejected++;
            }
        }
        assertThat(rejected).isPositive();
    }

    private void damage(Path file, byte[] original, int at) throws IOException {
        byte[] bytes = original.clone();
        bytes[at] ^= (byte) (1 << random.nextInt(8));
        Files.delete(file);
        Files.write(file, random.nextInt(20) == 0 ? Arrays.copyOf(bytes, at) : bytes);
    }

    private static List<Object> content(Path member) throws IOException {
        List<Object> content = new ArrayList<>();
        try (StoreReader store = LegacyDirectory.open(member, false).store()) {
            new TreeMap<>(store.records()).values().forEach(record -> content.add(ByteString.copyFrom(record)));
            for (long index = store.bounds().first(); index <= store.bounds().last(); index++) {
                content.add(store.entry(index));
            }
        }
        return content;
    }
}
