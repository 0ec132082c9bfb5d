package io.raftify.storage.lmdb;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.ByteString;
import io.raftify.storage.DamagedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lmdbjava.ByteArrayProxy;
import org.lmdbjava.Dbi;
import org.lmdbjava.DbiFlags;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.Txn;

/** Reads what the native library wrote. */
class NamedDatabasesTests {

    private static final long SEED = Long.getLong("raftify.test.seed", 1);

    private final Map<ByteString, ByteString> written = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    private Path file;

    @BeforeEach
    @SuppressWarnings("deprecation") // The calls that preview 1 made.
    void writeAndDelete(@TempDir Path directory) throws IOException {
        System.out.println("Seed: " + SEED);
        Random random = new Random(SEED);
        file = directory.resolve("data.mdb");
        NativeLibrary.load();
        try (Env<byte[]> env = Env.create(ByteArrayProxy.PROXY_BA)
                .setMapSize(64 << 20)
                .setMaxDbs(2)
                .open(directory.toFile(), EnvFlags.MDB_NOSYNC)) {
            env.openDbi("empty".getBytes(US_ASCII), DbiFlags.MDB_CREATE);
            Dbi<byte[]> database = env.openDbi("values".getBytes(US_ASCII), DbiFlags.MDB_CREATE);
            for (int commit = 0; commit < 50; commit++) {
                try (Txn<byte[]> transaction = env.txnWrite()) {
                    for (int change = 0; change < 100; change++) {
                        byte[] key = Integer.toString(random.nextInt(2_000)).getBytes(US_ASCII);
                        byte[] value = new byte[1 + random.nextInt(random.nextInt(10) == 0 ? 20_000 : 500)];
                        random.nextBytes(value);
                        if (random.nextInt(3) == 0) {
                            database.delete(transaction, key);
                            written.remove(ByteString.copyFrom(key));
                        } else {
                            database.put(transaction, key, value);
                            written.put(ByteString.copyFrom(key), ByteString.copyFrom(value));
                        }
                    }
                    transaction.commit();
                }
            }
        }
    }

    @Test
    void readsEachDatabaseInKeyOrder() throws Exception {
        try (NamedDatabases databases = new NamedDatabases(file)) {
            List<Map.Entry<ByteString, ByteString>> read = new ArrayList<>();
            for (NamedDatabases.Entry entry : databases.entries("values")) {
                read.add(Map.entry(entry.key(), ByteString.copyFrom(databases.value(entry))));
            }

            assertThat(read).isNotEmpty().isEqualTo(List.copyOf(written.entrySet()));
            assertThat(databases.entries("empty")).isEmpty();
            assertThatExceptionOfType(DamagedException.class)
                    .isThrownBy(() -> databases.entries("other"))
                    .withMessageContaining("'other' is missing");
        }
    }

    @Test
    void lastCommitWithAStaleTransactionIdIsRejected() throws Exception {
        Meta latest;
        try (DataFile data = new DataFile(file, 0)) {
            latest = data.commits().latest();
        }
        byte[] bytes = Files.readAllBytes(file);
        int offset = (int) (latest.transaction() % 2) * latest.pageSize() + Meta.TRANSACTION_AT;
        ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder()).putLong(offset, latest.transaction() - 2);
        Files.write(file, bytes);

        assertThatExceptionOfType(DamagedException.class)
                .isThrownBy(() -> new NamedDatabases(file))
                .withMessageContaining("wrong transaction ID");
    }
}
