package io.raftify.cli;

import static io.raftify.cli.DataDirectories.succeeds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.client.wire.RaftServiceGrpc;
import io.raftify.client.wire.StatusRequest;
import io.raftify.node.RaftNode;
import io.raftify.replication.StoredMap;
import io.raftify.storage.DurableFiles;
import io.raftify.testing.Processes;
import io.raftify.testing.QuickStart;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.annotation.Bean;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The sizes of stored maps and of the table file, wherever they are reported. */
@NullMarked
@Tag("extended")
class TableSizesTests {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int VALUE_BYTES = 1_000;
    private static final CountDownLatch held = new CountDownLatch(1);
    private static final CountDownLatch released = new CountDownLatch(1);

    @Test
    void memberAndItsDirectoryReportTheSameSizes(@TempDir Path directory) throws Exception {
        JsonNode maps;
        try (WebMember member = start(directory, "--raftify.determinism.check=off")) {
            Archive archive = member.context().getBean(Archive.class);
            RaftNode node = member.context().getBean(RaftNode.class);
            MeterRegistry meters = member.context().getBean(MeterRegistry.class);
            archive.fill(2_000);
            node.snapshot().join();
            await().atMost(TIMEOUT).untilAsserted(() -> {
                long file = Files.size(tableFile(directory));
                assertThat(file).isGreaterThan(2_000 * VALUE_BYTES);
                assertThat(tables(member).path("fileBytes").asLong()).isEqualTo(file);
                assertThat(meters.get("raftify.tables.size").gauge().value()).isEqualTo((double) file);
            });

            archive.keep(500);
            node.snapshot().join();
            await().atMost(TIMEOUT).untilAsserted(() -> {
                assertThat(tables(member).path("freeBytes").asLong()).isGreaterThan(1_000 * VALUE_BYTES);
                assertThat(meters.get("raftify.tables.free").gauge().value()).isGreaterThan(1_000 * VALUE_BYTES);
            });

            CompletableFuture<Void> command = CompletableFuture.runAsync(archive::hold);
            try {
                await().atMost(TIMEOUT).until(() -> held.getCount() == 0);
                maps = tables(member).path("maps");
                assertSizesWhileACommandRuns(member, meters, maps);
            } finally {
                released.countDown();
            }
            command.join();
        }

        assertThat(json(succeeds("status", directory, "--json")).at("/tables/maps"))
                .isEqualTo(maps);
        assertThat(json(succeeds("describe", "snapshot", directory, "--json")).at("/tables/maps"))
                .isEqualTo(maps);
        assertThat(statusWithoutSpring(directory))
                .contains("archive.letters: 500 entries")
                .containsPattern("table bytes +\\d{7}");

        Files.delete(tableFile(directory));
        assertThat(succeeds("describe", "metadata", directory).out())
                .contains("n1 of cluster", "The sizes cannot be read", "raftify verify");
        assertThat(DataDirectories.run("describe", "snapshot", directory).exitCode())
                .isNotZero();
    }

    private static void assertSizesWhileACommandRuns(WebMember member, MeterRegistry meters, JsonNode maps) {
        assertThat(maps.findValuesAsString("name")).containsExactly("archive.letters", "archive.unused");
        long bytes = maps.at("/0/bytes").asLong();
        assertThat(bytes).isBetween(500L * VALUE_BYTES, 500L * (VALUE_BYTES + 20));
        assertThat(member.succeeds("status").out())
                .contains("archive.letters: 500 entries, " + bytes + " bytes", "archive.unused: 0 entries, 0 bytes")
                .containsPattern("table file +\\d{7} bytes, \\d{7} of them free");
        assertThat(meters.get("raftify.map.entries")
                        .tag("map", "archive.letters")
                        .gauge()
                        .value())
                .isEqualTo(500);
        assertThat(meters.get("raftify.map.size")
                        .tag("map", "archive.letters")
                        .gauge()
                        .value())
                .isEqualTo((double) bytes);

        ManagedChannel channel =
                ManagedChannelBuilder.forTarget(member.service()).usePlaintext().build();
        try {
            var tables = RaftServiceGrpc.newBlockingStub(channel)
                    .status(StatusRequest.getDefaultInstance())
                    .getTables();
            assertThat(tables.getMaps(0).getBytes()).isEqualTo(bytes);
            assertThat(tables.getFileBytes()).isGreaterThan(bytes);
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void mapsInTheHeapAreCountedWithoutAFile(@TempDir Path directory) {
        try (WebMember member = start(directory, "--raftify.storage.type=memory", "--raftify.determinism.check=off")) {
            member.context().getBean(Archive.class).fill(1);

            assertThat(member.succeeds("status").out())
                    .contains("archive.letters: 1 entry")
                    .doesNotContain("table file");
        }
    }

    private static WebMember start(Path directory, String... arguments) {
        return WebMember.start(directory, List.of(Archives.class), arguments);
    }

    private static JsonNode tables(WebMember member) {
        return json(member.succeeds("status", "--json")).path("tables");
    }

    private static JsonNode json(DataDirectories.Run run) {
        return new JsonMapper().readTree(run.out());
    }

    private static Path tableFile(Path directory) throws IOException {
        return DurableFiles.list(directory.resolve("tables")).get(0);
    }

    /** Of Spring, the packaged command line includes only the core. */
    private static String statusWithoutSpring(Path directory) throws IOException, InterruptedException {
        String classPath = Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> !entry.contains("springframework") || entry.contains("spring-core"))
                .collect(Collectors.joining(File.pathSeparator));
        ProcessBuilder java =
                Processes.java(QuickStart.options(), classPath, Raftify.class, List.of("status", directory));
        return Processes.run(java, Duration.ofMinutes(5)).output();
    }

    static class Archives {

        @Bean
        Archive archive() {
            return new Archive();
        }
    }

    static class Archive {

        @ReplicatedState
        private final StoredMap<Integer, String> letters = StoredMap.create();

        @ReplicatedState
        private final StoredMap<Integer, String> unused = StoredMap.create();

        @ReplicatedCommand("archive.fill")
        public void fill(int count) {
            for (int i = 0; i < count; i++) {
                letters.put(i, "x".repeat(VALUE_BYTES));
            }
        }

        @ReplicatedCommand("archive.keep")
        public void keep(int count) {
            letters.tailMap(count).clear();
            unused.clear();
        }

        /** Holds the state lock. */
        @ReplicatedCommand("archive.hold")
        public void hold() {
            held.countDown();
            try {
                released.await();
            } catch (InterruptedException interrupted) {
                throw new IllegalStateException(interrupted);
            }
        }
    }
}
