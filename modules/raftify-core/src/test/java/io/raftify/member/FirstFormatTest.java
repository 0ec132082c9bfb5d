package io.raftify.member;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.raftify.engine.JRaftNodeProvider;
import io.raftify.member.consensus.Outcome;
import io.raftify.member.peers.MemberClock;
import io.raftify.member.wire.Entry;
import io.raftify.member.wire.MemberReport;
import io.raftify.member.wire.ProposalAnswer;
import io.raftify.member.wire.ReadAnswer;
import io.raftify.node.CallKey;
import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeSettings;
import io.raftify.transport.grpc.wire.Frame;
import io.raftify.transport.grpc.wire.Hello;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What the first format wrote is read for good. The files were written by {@link #main} and are never written anew; a new format gets
 * files of its own beside them.
 */
class FirstFormatTest {

    private static final Path FILES = Path.of("src/test/resources/format-1");
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /** Of a call that was made when the files were written. */
    private static final CallKey KEY = new CallKey("order 17".getBytes(UTF_8), 1, "2 pens".getBytes(UTF_8));

    /** Runs before the day on which the files were written. With the real date, their key would expire at the first entry. */
    private static final MemberClock EARLY = new MemberClock() {
        private final long sinceThen =
                SYSTEM.wallMillis() - Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();

        @Override
        public long wallMillis() {
            return SYSTEM.wallMillis() - sinceThen;
        }

        @Override
        public long monotonicMicros() {
            return SYSTEM.monotonicMicros();
        }
    };

    @Test
    void a_member_goes_on_with_a_data_directory_of_the_first_format(@TempDir Path directory) throws Exception {
        FileUtils.copyDirectory(FILES.resolve("data").toFile(), directory.toFile());
        Ledger ledger = new Ledger();

        try (RaftNode node = member(directory, ledger)) {
            node.readIndex(PATIENCE).get(40, TimeUnit.SECONDS);
            assertThat(ledger.lines()).containsExactly("in the snapshot", "with a key", "in the log");

            byte[] again =
                    node.propose("with a key".getBytes(UTF_8), KEY, PATIENCE).get(40, TimeUnit.SECONDS);

            assertThat(again).as("what the first call came to").asString(UTF_8).isEqualTo("2");
            assertThat(ledger.lines()).hasSize(3);
        }
    }

    @Test
    void messages_between_members_are_what_they_were() throws IOException {
        for (Map.Entry<String, Message> each : messages().entrySet()) {
            byte[] first = Files.readAllBytes(FILES.resolve(each.getKey()));
            assertThat(each.getValue().getParserForType().parseFrom(first))
                    .as(each.getKey())
                    .isEqualTo(each.getValue());
        }
    }

    /** With a value in every field. */
    private static Map<String, Message> messages() {
        Map<String, Message> messages = new LinkedHashMap<>();
        messages.put(
                "entry",
                Entry.newBuilder()
                        .setFormatVersion(1)
                        .setProposer("n1")
                        .setProposedAtMillis(1_800_000_000_000L)
                        .setSince(812)
                        .setTag(0x9f86d081L)
                        .setSequence(17)
                        .setAnsweredBelow(16)
                        .setKey(io.raftify.member.wire.Key.newBuilder()
                                .setName(ByteString.copyFrom(KEY.name()))
                                .setForm(KEY.form())
                                .setArguments(ByteString.copyFrom(KEY.arguments())))
                        .setCommand(ByteString.copyFromUtf8("a command"))
                        .build());
        messages.put(
                "proposal-answer",
                ProposalAnswer.newBuilder()
                        .setKind(Outcome.Kind.RESULT.ordinal())
                        .setResult(ByteString.copyFromUtf8("a result"))
                        .setReason("a reason")
                        .build());
        messages.put("read-answer", ReadAnswer.newBuilder().setIndex(813).build());

        messages.put(
                "member-report",
                MemberReport.newBuilder()
                        .setRole(MemberReport.ReportedRole.FOLLOWER)
                        .setTerm(3)
                        .setLastIndex(815)
                        .setCommitIndex(814)
                        .setAppliedIndex(813)
                        .setOtherDiskKnown(true)
                        .setParked("why")
                        .setKnownAnnouncement(7)
                        .setDiskFull(true)
                        .build());
        messages.put(
                "hello",
                Frame.newBuilder()
                        .setHello(Hello.newBuilder()
                                .setProtocolVersion(1)
                                .setClusterName("test")
                                .setNodeId("n1")
                                .setPeerId("n2")
                                .setIncarnation(42)
                                .setMaxPayloadBytes(1 << 20))
                        .build());
        return messages;
    }

    private static RaftNode member(Path directory, Ledger ledger) {
        RaftNode node = JRaftNodeProvider.parts()
                .create(
                        RaftNodeSettings.builder()
                                .nodeId("n1")
                                .clusterName("test")
                                .dataDir(directory)
                                .peer(
                                        "n1",
                                        new PeerAddress(
                                                "127.0.0.1", FreePorts.find(1).get(0)))
                                .build(),
                        ledger,
                        EARLY);
        node.limitFormatLevel(4);
        node.start();
        return node;
    }

    /** Writes the files of today's format into a directory that does not exist yet. */
    public static void main(String[] arguments) throws Exception {
        Path files = Files.createDirectory(Path.of(arguments[0]));
        for (Map.Entry<String, Message> each : messages().entrySet()) {
            Files.write(files.resolve(each.getKey()), each.getValue().toByteArray());
        }
        try (RaftNode node = member(files.resolve("data"), new Ledger())) {
            node.propose("in the snapshot".getBytes(UTF_8), PATIENCE).get();
            node.propose("with a key".getBytes(UTF_8), KEY, PATIENCE).get();
            node.snapshot().get();
            node.propose("in the log".getBytes(UTF_8), PATIENCE).get();
        }
        // They name the process, and are made anew.
        Files.delete(files.resolve("data/member.lock"));
    }
}
