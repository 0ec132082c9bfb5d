package io.raftify.engine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.raftify.engine.MemberFiles.Entry;
import io.raftify.member.consensus.Membership;
import io.raftify.storage.MemberStore;
import io.raftify.storage.file.FileMemberStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A data directory without a member, of which each test has a copy. */
class MemberFilesTest {

    private static final Membership ALONE = new Membership(Set.of("n1"), Set.of());

    @TempDir
    Path directory;

    private MemberFiles files;

    @BeforeEach
    void copy() throws IOException {
        FileUtils.copyDirectory(Path.of("src/test/resources/format-1/data").toFile(), directory.toFile());
        files = new MemberFiles(directory);
    }

    private List<Entry> log(Long from, int most) throws IOException {
        return files.log(from, most, command -> new String(command.bytes(), UTF_8));
    }

    @Test
    void everything_is_read_and_nothing_is_written() throws IOException {
        Map<Path, String> before = contents();

        assertThat(log(null, 20))
                .extracting(Entry::index, Entry::call, Entry::members)
                .containsExactly(
                        tuple(1L, null, ALONE),
                        tuple(2L, "in the snapshot", null),
                        tuple(3L, "with a key", null),
                        tuple(4L, "in the log", null));
        assertThat(files.metadata()).satisfies(found -> {
            assertThat(found.nodeId()).isEqualTo("n1");
            assertThat(found.term()).isEqualTo(1);
            assertThat(found.votedFor()).isEqualTo("n1");
            assertThat(found.lastIndex()).isEqualTo(4);
            assertThat(found.members()).isEqualTo(ALONE);
            assertThat(found.snapshot()).isEqualTo(new MemberFiles.Snapshot(3, 1, ALONE, 203));
        });
        assertThat(files.damage()).isEmpty();
        assertThat(contents()).isEqualTo(before);
    }

    private Map<Path, String> contents() throws IOException {
        Map<Path, String> contents = new TreeMap<>();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path each : all.toList()) {
                String content = Files.isDirectory(each) ? "" : Files.readString(each, ISO_8859_1);
                contents.put(each, Files.getLastModifiedTime(each) + content);
            }
        }
        return contents;
    }

    /** Whatever the text is part of. */
    @ParameterizedTest
    @CsvSource({
        "log/0000000000000001.log,in the log",
        "snapshots/snapshot_3/state,in the snapshot",
        "snapshots/snapshot_3/__raft_snapshot_meta,n1"
    })
    void a_flipped_bit_is_found(String file, String text) throws IOException {
        flip(file, text);

        assertThat(files.damage())
                .singleElement()
                .asString()
                .contains(directory.toString(), "is damaged", "empty data directory");
    }

    private void flip(String name, String text) throws IOException {
        Path file = directory.resolve(name);
        String content = Files.readString(file, ISO_8859_1);
        assertThat(content).contains(text);
        String changed = (char) (text.charAt(0) ^ 1) + text.substring(1);
        Files.writeString(file, content.replace(text, changed), ISO_8859_1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"log/0000000000000001.log", "snapshots/snapshot_3/state", "snapshots/snapshot_3/raftify_seal"})
    void a_torn_file_is_found(String name) throws IOException {
        byte[] whole = Files.readAllBytes(directory.resolve(name));
        Files.write(directory.resolve(name), Arrays.copyOf(whole, whole.length / 2));

        assertThat(files.damage()).hasSize(1);
    }

    @Test
    void a_snapshot_is_missed_that_the_log_goes_on_from() throws IOException {
        FileUtils.deleteDirectory(directory.resolve("snapshots").toFile());
        assertThat(files.damage()).isEmpty();

        try (MemberStore store = FileMemberStore.open(directory, "test", "n1", 0)) {
            store.log().truncatePrefix(3);
        }
        assertThat(files.damage()).singleElement().asString().contains("begins with entry 3", "is gone from");
    }

    @Test
    void a_log_that_is_gone_is_missed_unless_the_directory_is_a_backup() throws IOException {
        FileUtils.deleteDirectory(directory.resolve("log").toFile());
        assertThat(files.damage()).singleElement().asString().contains("it is gone or empty");

        Files.delete(directory.resolve("member.id"));
        assertThat(files.damage()).isEmpty();

        FileUtils.deleteDirectory(directory.resolve("snapshots").toFile());
        assertThatThrownBy(() -> files.damage()).isInstanceOf(NoSuchFileException.class);
    }
}
