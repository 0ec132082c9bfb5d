package io.raftify.storage.lmdb;

import static io.raftify.storage.Entries.entries;
import static io.raftify.storage.Entries.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.internal.DataLayout;
import io.raftify.member.MemberParts;
import io.raftify.node.NodeStartException;
import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNodeSettings;
import io.raftify.storage.DurableStoreContract;
import io.raftify.storage.MemberStore;
import io.raftify.storage.SmallDisk;
import io.raftify.storage.StoreReader;
import io.raftify.storage.TermAndVote;
import io.raftify.testing.ChildProcess;
import io.raftify.testing.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.lmdbjava.EnvFlags;

class LmdbMemberStoreTests extends DurableStoreContract {

    private static final int MIB = 1 << 20;

    @TempDir
    Path temporary;

    @Override
    protected MemberStore create() {
        return open(temporary.resolve("data"));
    }

    static LmdbMemberStore open(Path directory) {
        return LmdbMemberStore.open(directory, "orders", "n1", MIB);
    }

    private Path file() {
        return temporary.resolve("data/log").resolve(DataLayout.LMDB_LOG);
    }

    private RaftNodeSettings.Builder settings() {
        return RaftNodeSettings.builder()
                .clusterName("orders")
                .nodeId("n1")
                .peer("n1", new PeerAddress("localhost", 1))
                .dataDir(temporary.resolve("data"));
    }

    @Test
    void everyCommitIsSynced() {
        assertThat(store.status().durability()).isEqualTo("synced");
        assertThat(Environment.FLAGS)
                .doesNotContain(
                        EnvFlags.MDB_NOSYNC, EnvFlags.MDB_NOMETASYNC, EnvFlags.MDB_WRITEMAP, EnvFlags.MDB_MAPASYNC);
    }

    @Test
    void directoryOpensWithItsRecordedTypeAndTheConfiguredMapSize() {
        store.close();
        RaftNodeSettings settings = settings().lmdbMapSize(7L * MIB).build();

        assertThat(settings.storageType()).isEqualTo("lmdb");
        try (LmdbMemberStore opened = (LmdbMemberStore) MemberParts.openStore(settings)) {
            assertThat(opened.status().type()).isEqualTo("lmdb");
            assertThat(opened.mapSize()).isEqualTo(7L * MIB);
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void mapLargerThanTheAddressSpaceNamesTheProperty() {
        store.close();

        assertThatThrownBy(() ->
                        MemberParts.openStore(settings().lmdbMapSize(1L << 50).build()))
                .isInstanceOf(NodeStartException.class)
                .hasMessageContaining("raftify.storage.lmdb.map-size");
        reopen();
    }

    @Test
    void mapGrowsWhileAnotherThreadReads() throws Exception {
        log.appendEntries(entries(1, 10));
        AtomicBoolean done = new AtomicBoolean();
        CompletableFuture<Void> reader = CompletableFuture.runAsync(() -> {
            while (!done.get()) {
                assertThat(log.getEntry(5)).isEqualTo(entry(5, 1));
            }
        });
        try {
            for (int index = 11; index <= 15; index++) {
                assertThat(log.appendEntry(entry(index, 1, new byte[3 * MIB]))).isTrue();
            }
        } finally {
            done.set(true);
        }
        reader.get(60, TimeUnit.SECONDS);

        reopen();
        assertThat(log.getEntry(15)).isEqualTo(entry(15, 1, new byte[3 * MIB]));
        assertThat(log.appendEntry(entry(16, 1, new byte[MIB]))).isTrue();
    }

    @Test
    void truncatedEntriesAreDeletedInStepsAndTheirPagesReused() throws IOException {
        log.appendEntries(entries(1, 20_000));
        long full = store.status().sizeBytes();

        log.truncatePrefix(20_000);
        reopen();
        assertThat(log.getFirstLogIndex()).isEqualTo(20_000);
        assertThat(store.status().sizeBytes()).isBetween(full / 2, full - 1);

        log.truncatePrefix(20_000);
        for (int index = 20_001; index <= 20_030; index++) {
            log.appendEntry(entry(index, 1));
        }
        assertThat(store.status().sizeBytes()).isLessThan(full / 20);
        assertThat(store.reusableBytes()).isGreaterThan(full * 9 / 10);

        long fileSize = Files.size(file());
        assertThat(log.appendEntries(entries(20_031, 30_030))).isEqualTo(10_000);
        assertThat(file()).hasSize(fileSize);
    }

    @Test
    void firstAppendAfterATruncationReusesItsPages() throws IOException {
        log.appendEntry(entry(1, 1, new byte[2 * MIB]));
        log.truncatePrefix(2);
        long fileSize = Files.size(file());

        assertThat(log.appendEntry(entry(2, 1, new byte[MIB]))).isTrue();
        assertThat(file()).hasSize(fileSize);
    }

    @Test
    void interruptedCreationIsRepeated() throws IOException {
        Path logDirectory = Files.createDirectories(temporary.resolve("new/log"));
        Files.write(logDirectory.resolve(DataLayout.LMDB_LOG + ".new"), new byte[100]);

        try (MemberStore created = open(temporary.resolve("new"))) {
            assertThat(created.log().appendEntry(entry(1, 1))).isTrue();
        }
        assertThat(logDirectory.toFile().list()).containsExactlyInAnyOrder("raft.lmdb", "raft.lmdb-lock");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void onlyTheOwnerCanReadTheFile() throws IOException {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file())))
                .isEqualTo("rw-------");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void deletedFileFailsTheStoreAndTheNextStart() throws IOException {
        Files.delete(file());

        assertThat(log.appendEntry(entry(1, 1))).isFalse();
        assertThat(store.failure()).contains("deleted, moved or replaced");
        assertThatThrownBy(this::reopen).hasMessageContaining("damaged");
        assertThatThrownBy(() -> LmdbReader.open(temporary.resolve("data"))).hasMessageContaining("damaged");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void fullDiskFailsTheStoreAndLosesNothingAcknowledged() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(temporary.resolve("small"), 8)) {
            Path directory = disk.directory().resolve("data");
            long acknowledged = 0;
            try (MemberStore small = open(directory)) {
                disk.leave(MIB);
                while (small.log().appendEntry(entry(acknowledged + 1, 1, new byte[10_000]))) {
                    acknowledged++;
                }
                assertThat(small.failure()).contains("the disk is full", directory.toString());
                disk.makeRoom();
                assertThat(new TermAndVote(small).setTerm(2)).isFalse();
            }
            try (MemberStore reopened = open(directory)) {
                assertThat(reopened.log().getLastLogIndex())
                        .isEqualTo(acknowledged)
                        .isGreaterThan(10);
                assertThat(reopened.log().appendEntry(entry(acknowledged + 1, 1)))
                        .isTrue();
            }
        }
    }

    @Test
    void nativeLibraryLoadsOnlyForWritingAndAFailureNamesTheFix() throws Exception {
        log.appendEntries(entries(1, 3));
        store.close();
        String missing = temporary.resolve("missing").toString();

        try (ChildProcess jvm = Processes.fork(
                ReadThenOpen.class, List.of("-Dlmdbjava.extract.dir=" + missing), temporary.resolve("data"))) {
            assertThat(jvm.lineStartingWith("read")).isEqualTo("read 3");
            assertThat(jvm.lineStartingWith("rejected"))
                    .contains("native LMDB library", missing, "-Djava.io.tmpdir", "noexec");
        }
    }

    static final class ReadThenOpen {
        public static void main(String[] arguments) throws IOException {
            Path directory = Path.of(arguments[0]);
            try (StoreReader reader = new LmdbProvider().read(directory)) {
                System.out.println("read " + reader.bounds().last());
            }
            try {
                open(directory).close();
            } catch (NodeStartException e) {
                System.out.println("rejected " + e.getMessage());
            }
        }
    }
}
