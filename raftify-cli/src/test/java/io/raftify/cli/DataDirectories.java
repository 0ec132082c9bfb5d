package io.raftify.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.member.FreePorts;
import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeSettings;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Recorded data directories, and the command line that works on them. */
public final class DataDirectories {

    record Run(int exitCode, String out, String err) {}

    private DataDirectories() {}

    /** Unpacks an archive of preview 1; {@code bc57241/Recorder.java} describes its content. */
    public static Path unpack(String name, Path target) throws IOException {
        try (ZipInputStream zip =
                new ZipInputStream(DataDirectories.class.getResourceAsStream("/bc57241/" + name + ".zip"))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (!entry.isDirectory()) {
                    Path file = target.resolve(entry.getName());
                    Files.createDirectories(file.getParent());
                    Files.copy(zip, file);
                }
            }
        }
        return target;
    }

    /** Every path below a directory, with its modification time and a hash of its content. */
    static Map<Path, String> fingerprint(Path directory) throws IOException {
        Map<Path, String> found = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                found.put(
                        file,
                        Files.getLastModifiedTime(file) + " "
                                + (Files.isRegularFile(file) ? Arrays.hashCode(Files.readAllBytes(file)) : 0));
            }
        }
        return found;
    }

    static Run run(Object... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exitCode = Raftify.commandLine()
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(Arrays.stream(arguments).map(String::valueOf).toArray(String[]::new));
        return new Run(exitCode, out.toString(), err.toString());
    }

    static Run succeeds(Object... arguments) {
        Run run = run(arguments);
        assertThat(run.exitCode()).as(run.toString()).isZero();
        return run;
    }

    /** Migrates the three members of an archive, each to another store type. */
    static Path migrateCluster(Path old, Path target) {
        Map.of("n1", "file", "n2", "lmdb", "n3", "rocksdb")
                .forEach((id, type) -> succeeds("migrate", old.resolve(id), target.resolve(id), "--to", type));
        return target;
    }

    /** An unstarted single member with a {@link Journal}, which may raise migrated data to level 4. */
    static RaftNode journal(Path dataDir) {
        RaftNode node = RaftNode.create(
                RaftNodeSettings.builder()
                        .nodeId("n1")
                        .clusterName("raftify")
                        .dataDir(dataDir)
                        .peer("n1", PeerAddress.parse("127.0.0.1:" + FreePorts.one()))
                        .build(),
                new Journal());
        node.limitFormatLevel(4);
        return node;
    }

    /** Returns the whole journal. */
    static String append(RaftNode node, String text) {
        return new String(
                node.propose(text.getBytes(StandardCharsets.UTF_8), Duration.ofMinutes(1))
                        .join(),
                StandardCharsets.UTF_8);
    }
}
