package io.raftify.backup;

import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup that was taken by hand has any name, so its note tells from which cluster it is. */
@NullMarked
class NewClusterCheckTests {

    private static final String OF_B = "shop/B/20270101T120000Z-50.zip";

    @TempDir
    Path location;

    @Test
    void backupOfTheLatestClusterIsRestored() throws IOException {
        writeByHand("B", "2027-01-02T08:00:00.123Z");
        NewClusterCheck check = beside("shop/B/from-A-10.origin", OF_B, OF_B + ".sha256");

        assertThatNoException().isThrownBy(() -> check.checkRestore("orders.zip"));
    }

    @Test
    void backupOfAnEarlierClusterIsRefusedEvenIfTheOriginOfTheLaterOneIsUnknown() throws IOException {
        writeByHand("A", "2026-12-31T08:00:00Z");
        NewClusterCheck check = beside(OF_B, OF_B + ".sha256");

        assertThatIOException()
                .isThrownBy(() -> check.checkRestore("orders.zip"))
                .withMessageContaining(OF_B);
    }

    private void writeByHand(String cluster, String time) throws IOException {
        String note = "The state of cluster 'shop' up to entry 70, written by member n1 at " + time
                + ".\nA member that finds this file waits.\nCluster id: " + cluster + "\n";
        byte[] snapshot = new byte[1 << 20];
        new Random(1).nextBytes(snapshot);
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(location.resolve("orders.zip")))) {
            zip.putNextEntry(new ZipEntry("note"));
            zip.write(note.getBytes(StandardCharsets.UTF_8));
            zip.putNextEntry(new ZipEntry("snapshot"));
            zip.write(snapshot);
        }
    }

    private NewClusterCheck beside(String... files) throws IOException {
        for (String file : files) {
            Files.createDirectories(location.resolve(file).getParent());
            Files.writeString(location.resolve(file), "content");
        }
        return new NewClusterCheck(new DirectoryBackupStore(location), "shop", Set.of());
    }
}
