package io.raftify.cli;

import static io.raftify.cli.DataDirectories.append;
import static io.raftify.cli.DataDirectories.fingerprint;
import static io.raftify.cli.DataDirectories.journal;
import static io.raftify.cli.DataDirectories.run;
import static io.raftify.cli.DataDirectories.succeeds;
import static io.raftify.cli.DataDirectories.unpack;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.cli.DataDirectories.Run;
import io.raftify.cli.legacy.LegacyDirectory;
import io.raftify.cli.migration.Migration;
import io.raftify.cli.migration.Progress;
import io.raftify.engine.MemberFiles;
import io.raftify.member.wire.KnownDisks;
import io.raftify.node.RaftNode;
import io.raftify.storage.LogBounds;
import io.raftify.storage.StoreReader;
import io.raftify.storage.StoredType;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.util.FileSystemUtils;

@Tag("extended")
class MigrateTests {

    @TempDir
    Path directory;

    private Path ledger;
    private Path old;
    private Path target;

    @BeforeEach
    void unpackLedger() throws IOException {
        ledger = unpack("ledger", directory.resolve("ledger"));
        old = ledger.resolve("n2");
        target = directory.resolve("new");
    }

    private Path oldJournal() throws IOException {
        return unpack("journal", directory.resolve("journal")).resolve("n1");
    }

    /** A rejection changes nothing, in either directory. */
    private void assertRejected(Path from, Path to, String message) throws IOException {
        Map<Path, String> before = fingerprint(directory);
        Run run = run("migrate", from, to);
        assertThat(run.err()).contains(message);
        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(fingerprint(directory)).isEqualTo(before);
    }

    @Test
    void termVoteAndDiskIdentitiesArrive() throws IOException {
        Map<Path, String> before = fingerprint(old);

        assertThat(succeeds("migrate", old, target).out())
                .contains("member n2", "snapshot at index 12", "22 log entries");

        assertThat(fingerprint(old)).isEqualTo(before);
        MemberFiles files = new MemberFiles(target);
        assertThat(files.metadata().term()).isEqualTo(3);
        assertThat(files.metadata().votedFor()).isIn(LocalCluster.IDS);
        assertThat(target.resolve("member.id")).content().contains("disk-id=" + oldDiskId("n2"));
        try (StoreReader store = files.store()) {
            assertThat(KnownDisks.parseFrom(store.records().get("disks")).getPeersMap())
                    .isEqualTo(Map.of("n1", oldDiskId("n1"), "n3", oldDiskId("n3")));
        }
        assertThat(succeeds("describe", "log", target).out()).contains("pay", "stamp");
    }

    private String oldDiskId(String id) throws IOException {
        String text = Files.readString(ledger.resolve(id).resolve("member.id"));
        return text.substring(text.lastIndexOf('=') + 1).strip();
    }

    @Test
    void membersGetIdenticalEntries() throws IOException {
        succeeds("migrate", ledger.resolve("n1"), target.resolve("n1"));
        succeeds("migrate", old, target.resolve("n2"));

        try (StoreReader whole = new MemberFiles(target.resolve("n1")).store();
                StoreReader tail = new MemberFiles(target.resolve("n2")).store()) {
            assertThat(tail.bounds()).isEqualTo(new LogBounds(13, 34));
            for (long index = 13; index <= 34; index++) {
                assertThat(tail.entry(index)).isEqualTo(whole.entry(index));
                assertThat(tail.entry(index).isCorrupted()).isFalse();
            }
        }
    }

    @Test
    void everyStoreConvertsToEveryOther() throws IOException {
        succeeds("migrate", oldJournal(), target, "--custom-state-machine");
        Files.writeString(Files.createDirectory(target.resolve("notes")).resolve("note.txt"), "nested");
        Files.writeString(target.resolve("replay-note"), "advisory");
        Path from = target;
        String expected = "one two two ";
        for (String type : List.of("lmdb", "rocksdb", "file", "rocksdb", "lmdb", "file")) {
            Path to = Files.createTempDirectory(directory, type);
            Map<Path, String> before = fingerprint(from);

            succeeds("migrate", from, to, "--to", type);

            assertThat(new MemberFiles(to).metadata()).isEqualTo(new MemberFiles(from).metadata());
            assertThat(fingerprint(from)).isEqualTo(before);
            expected += type;
            try (RaftNode node = journal(to)) {
                node.start();
                assertThat(append(node, type)).isEqualTo(expected);
                assertThat(node.status().storage().type()).isEqualTo(type);
            }
            from = to;
        }
        assertThat(from.resolve("notes/note.txt")).hasContent("nested");
        assertThat(from.resolve("replay-note")).hasContent("advisory");
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "lmdb", "rocksdb"})
    void runningMemberIsDescribedAndVerifiedButNotMigrated(String type) throws IOException {
        succeeds("migrate", oldJournal(), target, "--custom-state-machine", "--to", type);
        try (RaftNode node = journal(target)) {
            node.start();
            append(node, "x".repeat(777));

            succeeds("verify", target);
            assertThat(succeeds("describe", "metadata", target).out())
                    .containsPattern("storage +" + type)
                    .contains("n1 of cluster raftify");
            assertThat(succeeds("describe", "log", target).out()).contains(" 777 ");
            assertThat(run("migrate", target, directory.resolve("other")).err()).contains("is in use");
            assertThat(directory.resolve("other")).doesNotExist();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "lmdb", "rocksdb"})
    void damagedStoreIsReportedAndNotMigrated(String type) throws IOException {
        succeeds("migrate", old, target, "--to", type);
        try (Stream<Path> files = Files.list(target.resolve("log"))) {
            for (Path file : files.toList()) {
                replace(file, "cbor", "cbos");
            }
        }

        Run verified = run("verify", target);

        assertThat(verified.out()).contains("is damaged");
        assertThat(verified.exitCode()).isEqualTo(1);
        assertRejected(target, directory.resolve("other"), "is damaged");
    }

    private static void replace(Path file, String text, String replacement) throws IOException {
        Files.writeString(
                file,
                Files.readString(file, StandardCharsets.ISO_8859_1).replace(text, replacement),
                StandardCharsets.ISO_8859_1);
    }

    @ParameterizedTest
    @CsvSource({
        "log/data.mdb,cbor,cbos",
        "snapshots/snapshot_12/state,early,earlx",
        "snapshots/snapshot_12/__raft_snapshot_meta,n1,n9",
        "member.id,incarnation=,incarnation=0"
    })
    void damagedOldDirectoryIsRejected(String file, String text, String replacement) throws IOException {
        replace(old.resolve(file), text, replacement);
        assertRejected(old, target, "is damaged");
    }

    @ParameterizedTest
    @ValueSource(strings = {"log", "snapshots"})
    void incompleteOldDirectoryIsRejected(String lost) throws IOException {
        Path compacted = unpack("sample", directory.resolve("sample")).resolve("n3");
        FileSystemUtils.deleteRecursively(compacted.resolve(lost));
        assertRejected(compacted, target, "is missing");
    }

    @Test
    void divergedOrUndecidedMemberIsRejected() throws IOException {
        Files.writeString(Files.createDirectory(old.resolve("diverged")).resolve("not-serving.txt"), "differs");
        assertRejected(old, target, "has diverged");
        assertRejected(ledger.resolve("undecided"), target, "whether the command in entry 28 was given up");
    }

    @Test
    void wrongKindOfStateMachineIsRejected() throws IOException {
        assertThat(run("migrate", oldJournal(), target).err()).contains("add --custom-state-machine");
        for (String id : LocalCluster.IDS) {
            assertThat(run("migrate", ledger.resolve(id), target, "--custom-state-machine")
                            .err())
                    .contains("Remove --custom-state-machine");
        }
    }

    @Test
    void unusableArgumentsAreRejected() throws IOException {
        assertRejected(old, old, "same directory");
        assertRejected(old, old.resolve("a/b"), "inside the other");
        assertRejected(old, target.resolve("../ledger/n2/a"), "inside the other");
        assertRejected(old, ledger, "inside the other");
        assertRejected(old, ledger.resolve("n1"), "is not empty");
        assertRejected(old, ledger.resolve("state.txt"), "is not a directory");
        assertRejected(directory.resolve("missing"), target, "holds no log");
        assertThat(run("migrate", old, target, "--to", "memory").exitCode()).isEqualTo(2);
        succeeds("migrate", old, target);
        assertRejected(old, target, "never overwritten");
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void linkIntoTheSourceIsRejected() throws IOException {
        assertRejected(old, Files.createSymbolicLink(target, old).resolve("new"), "inside the other");
    }

    @Test
    void describeAndVerifyNameTheMigration() {
        assertThat(run("verify", old).out()).contains("raftify migrate").doesNotContain("damaged");
        assertThat(run("describe", "metadata", old).err()).contains("raftify migrate");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Copying 2 log entries", "2 of 2 entries", " bytes", "Verifying the copy"})
    void interruptedRunIsNotUsableAndCanBeRepeated(String step) throws IOException {
        Path from = oldJournal();
        Progress interrupting = new Progress(
                line -> {
                    if (line.endsWith(step)) {
                        throw new CancellationException();
                    }
                },
                Duration.ZERO);
        assertThatThrownBy(() -> new Migration(Migration.providers().get("file"), interrupting)
                        .run(from, dataDir -> LegacyDirectory.open(dataDir, true), target))
                .isInstanceOf(CancellationException.class);
        try (RaftNode node = journal(target)) {
            assertThatThrownBy(node::start).hasMessageContaining("incomplete migration");
        }

        succeeds("migrate", from, target, "--custom-state-machine");

        try (RaftNode node = journal(target)) {
            node.start();
            assertThat(append(node, "three")).isEqualTo("one two two three");
        }
    }

    @Test
    void runInterruptedWhileMovingFilesReplacesOnlyItsOwn() throws IOException {
        Path volume = Files.createDirectories(target.resolve("lost+found"));
        succeeds("migrate", old, target);
        Path staging = Files.createDirectory(target.resolve(StoredType.INCOMPLETE_MIGRATION));
        Files.move(target.resolve("snapshots"), staging.resolve("snapshots"));
        Path foreign = Files.createFile(target.resolve("foreign"));
        assertRejected(old, target, "[foreign]");
        Files.delete(foreign);

        succeeds("migrate", old, target);

        succeeds("verify", target);
        assertThat(volume).exists();
    }
}
