package io.raftify.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What every {@link BackupStore} does. */
abstract class BackupStoreContract {

    private static final long SEED = Long.getLong("raftify.test.seed", 42);

    /** Empty at the start of each test. */
    abstract BackupStore store();

    /** The unfinished writes, which the store does not list. */
    abstract long incomplete() throws IOException;

    /** The size above which a write has reached the medium. */
    abstract int bufferBytes();

    @Test
    void readsWhatWasWrittenAtEverySize() throws IOException {
        for (int size : new int[] {0, 1, bufferBytes(), bufferBytes() + 1, 2 * bufferBytes()}) {
            byte[] written = random(size);
            store().write("shop/a/" + size, out -> out.write(written));

            ByteArrayOutputStream read = new ByteArrayOutputStream();
            store().read("shop/a/" + size, read);

            assertThat(Arrays.mismatch(read.toByteArray(), written))
                    .as("first difference in %d bytes", size)
                    .isEqualTo(-1);
        }
        assertThat(incomplete()).isZero();
    }

    @Test
    void listsAndDeletesOnlyWhatIsNamed() throws IOException {
        assertThat(store().list("shop")).isEmpty();
        for (String name : new String[] {"shop/a/1", "shop/ab/2", "shops/a/3"}) {
            store().write(name, out -> out.write(new byte[7]));
        }
        assertThat(store().list("shop/a")).containsExactly(entry("shop/a/1", 7L));
        assertThat(store().list("shop")).containsOnlyKeys("shop/a/1", "shop/ab/2");

        store().delete("shop/a/1");
        store().delete("shop/a/1");

        assertThat(store().list("shop")).containsOnlyKeys("shop/ab/2");
        assertThatThrownBy(() -> store().read("shop/a/1", new ByteArrayOutputStream()))
                .isInstanceOf(NoSuchFileException.class);
    }

    @Test
    void aFailedWriteIsNeverVisibleAndLeavesNothing() throws IOException {
        assertThatIOException()
                .isThrownBy(() -> store().write("shop/a/1", out -> {
                    out.write(random(bufferBytes() + 1));
                    assertThat(incomplete()).isOne();
                    assertThat(store().list("shop")).isEmpty();
                    throw new IOException("source failed");
                }))
                .withMessage("source failed");

        assertThat(store().list("shop")).isEmpty();
        assertThat(incomplete()).isZero();
    }

    @Test
    void discardsTheUnfinishedWritesOfOneDirectory() throws IOException {
        store().write("shop/a/complete", out -> out.write(1));

        assertThatIOException()
                .isThrownBy(() -> store().write("shop/a/1", out -> {
                    out.write(random(bufferBytes() + 1));
                    store().discardIncomplete("shop/b");
                    assertThat(incomplete()).isOne();
                    store().discardIncomplete("shop/a");
                    assertThat(incomplete()).isZero();
                }));

        assertThat(store().list("shop")).containsOnlyKeys("shop/a/complete");
    }

    private static byte[] random(int size) {
        System.out.println("seed " + SEED);
        byte[] bytes = new byte[size];
        new Random(SEED).nextBytes(bytes);
        return bytes;
    }
}
