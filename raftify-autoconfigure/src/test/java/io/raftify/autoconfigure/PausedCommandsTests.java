package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.InsecureChannelCredentials;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.client.CallFailedException;
import io.raftify.client.Protocol;
import io.raftify.client.RaftClient;
import io.raftify.engine.BackupArchive;
import io.raftify.member.FreePorts;
import io.raftify.node.ProposalRejectedException;
import io.raftify.replication.journal.Journal;
import io.raftify.replication.journal.Journal.Batch;
import io.raftify.replication.journal.Journal.Entry;
import io.raftify.replication.journal.Journal.Position;
import io.raftify.replication.journal.JournalReceiver;
import io.raftify.seam.InternalNode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.stereotype.Component;
import org.springframework.util.FileSystemUtils;

/** Which commands a paused cluster runs, and when the receiver of a journal keeps it paused. */
@Tag("slow")
class PausedCommandsTests {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** The receiver's storage, which outlives the members. */
    private static final List<Entry<Long>> STORED = new CopyOnWriteArrayList<>();

    /** What the receiver waits for before it reads its position. */
    private static volatile CompletableFuture<Boolean> connection = new CompletableFuture<>();

    private final int port = FreePorts.one();

    @TempDir
    Path directory;

    @Component("postings")
    static class Postings extends Journal<Long> {}

    static class Receiver implements JournalReceiver<Long> {

        private final Postings postings;

        Receiver(Postings postings) {
            this.postings = postings;
        }

        @Override
        public Journal<Long> journal() {
            return postings;
        }

        @Override
        public Position position() throws Exception {
            connection.get();
            return STORED.isEmpty()
                    ? Position.START
                    : STORED.get(STORED.size() - 1).position();
        }

        @Override
        public void store(Batch<Long> batch) {
            STORED.addAll(batch.entries());
        }
    }

    @Component("till")
    static class Till {

        private final Postings postings;

        @ReplicatedState
        private long total;

        @ReplicatedState
        private int notes;

        Till(Postings postings) {
            this.postings = postings;
        }

        @ReplicatedCommand("till.pay")
        public CompletableFuture<Long> pay(long cents, CommandContext context) {
            book(cents, context);
            return CompletableFuture.completedFuture(total);
        }

        private void book(long cents, CommandContext context) {
            total += cents;
            postings.add(cents, context);
        }

        @ReplicatedCommand("till.note")
        public int note() {
            return ++notes;
        }

        @ReplicatedCommand("till.adopt")
        public void adopt(Position from, Position to, List<Long> newer, long correction, CommandContext context) {
            if (postings.continueAfter(from, to, newer.size(), context)) {
                newer.forEach(cents -> total += cents);
            }
            if (correction != 0) {
                book(correction, context);
            }
        }

        @ReplicatedQuery
        public long total() {
            return total;
        }
    }

    @EnableAutoConfiguration
    @Import({Postings.class, Receiver.class, Till.class})
    static class Application {}

    @BeforeEach
    @AfterEach
    void resetReceiver() {
        connection.complete(true);
        connection = CompletableFuture.completedFuture(true);
        STORED.clear();
    }

    @Test
    void onlyAnAdoptionChangesTheJournalAndResumeWaitsForIt() throws IOException {
        try (Members members = members(1)) {
            restoreBehindTheReceiver(members);
            Till till = members.bean("n1", Till.class);
            Postings postings = members.bean("n1", Postings.class);
            InternalNode node = members.bean("n1", InternalNode.class);

            assertThatThrownBy(() -> till.pay(7, null).join())
                    .hasCauseInstanceOf(ProposalRejectedException.class)
                    .hasMessageContainingAll("paused", "can add to a journal", "raftify resume");
            assertThatThrownBy(() -> postings.add(7L, null)).hasMessageContaining("can add to a journal");
            assertThat(till.note()).isOne();
            assertNotResumed(node, TIMEOUT, "adopt the receiver's entries");

            till.adopt(STORED.get(0).position(), STORED.get(1).position(), List.of(20L), 3, null);
            assertThat(node.resume(false, TIMEOUT)).succeedsWithin(TIMEOUT).isEqualTo(true);

            assertThat(till.pay(400, null)).succeedsWithin(TIMEOUT).isEqualTo(433L);
            awaitStored(10, 20, 3, 400);
        }
    }

    @Test
    void receiverWithAnotherHistoryOrWithoutAnAnswerKeepsThePauseUnlessItIsForced() throws IOException {
        try (Members members = members(1)) {
            restoreBehindTheReceiver(members);
            InternalNode node = members.bean("n1", InternalNode.class);
            Entry<Long> first = STORED.get(0);
            STORED.clear();
            STORED.add(new Entry<>(new Position(1, first.position().mark() + 1), first.time(), 10L, true));
            assertNotResumed(node, TIMEOUT, "not in the journal's history");

            STORED.set(0, first);
            connection = CompletableFuture.failedFuture(new IOException("Connection refused"));
            assertNotResumed(node, TIMEOUT, "Connection refused");
            connection = new CompletableFuture<>();
            assertNotResumed(node, Duration.ofSeconds(2), "has not answered");

            assertThat(node.resume(true, TIMEOUT)).succeedsWithin(TIMEOUT).isEqualTo(true);
            connection.complete(true);
        }
    }

    @Test
    void receiverThatIsBehindDoesNotKeepThePause() throws IOException {
        try (Members members = members(1)) {
            restoreBehindTheReceiver(members);
            STORED.clear();

            assertThat(members.bean("n1", InternalNode.class).resume(false, TIMEOUT))
                    .succeedsWithin(TIMEOUT);

            awaitStored(10);
        }
    }

    @Test
    void clientsCanQueryAndOnlyAnOperatorCanCallCommands() throws IOException {
        Metadata headers = new Metadata();
        headers.put(Protocol.OPERATOR, "true");
        try (Members members = members(1);
                RaftClient streaming = client(Duration.ofSeconds(5));
                RaftClient unary = client(new Metadata());
                RaftClient operator = client(headers)) {
            restoreBehindTheReceiver(members);

            for (RaftClient client : List.of(streaming, unary)) {
                assertThat(client.query("till.total", "[]")).isEqualTo("10");
                assertThatThrownBy(() -> client.call("till.note", "[]"))
                        .hasMessageContaining("takes no commands from clients")
                        .isInstanceOfSatisfying(
                                CallFailedException.class,
                                refused -> assertThat(refused.fate()).isEqualTo(CallFailedException.Fate.NOT_DONE));
            }
            assertThat(operator.call("till.note", "[]")).isEqualTo("1");
            assertThatThrownBy(() -> operator.call("till.pay", "[7]")).hasMessageContaining("can add to a journal");

            members.bean("n1", InternalNode.class).resume(true, TIMEOUT).join();
            assertThat(streaming.call("till.note", "[]")).isEqualTo("2");
        }
    }

    @Test
    void callsThatWaitForALeaderDuringTheRecoveryAreRefusedToo() {
        try (Members members = members(2);
                RaftClient client = client(Duration.ofSeconds(20))) {
            members.start().bean("n1", Till.class).pay(10, null).join();
            assertThat(client.call("till.note", "[]")).isEqualTo("1");
            awaitStored(10);
            InternalNode node = members.bean("n1", InternalNode.class);
            members.stop("n2");
            await().atMost(TIMEOUT).until(() -> node.status().leaderId() == null && node.pendingProposals() == 0);

            CompletableFuture<Long> payment = members.bean("n1", Till.class).pay(7, null);
            CompletableFuture<String> note = client.callAsync("till.note", "[]");
            await().atMost(TIMEOUT).until(() -> node.pendingProposals() == 2);
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .untilAsserted(() -> node.recover().join());

            assertThat(payment).failsWithin(TIMEOUT).withThrowableThat().withMessageContaining("can add to a journal");
            assertThat(note).failsWithin(TIMEOUT);
            assertThat(members.bean("n1", Till.class).total()).isEqualTo(10);
            assertThat(members.bean("n1", Till.class).note()).isEqualTo(2);
        }
    }

    private static void assertNotResumed(InternalNode node, Duration timeout, String cause) {
        assertThatThrownBy(() -> node.resume(false, timeout).join())
                .hasCauseInstanceOf(ProposalRejectedException.class)
                .hasMessageContainingAll("Not resumed", "'postings'", cause, "--force");
        assertThat(node.isPaused()).isTrue();
    }

    /** The backup has a payment of 10 cents. The receiver also has a later one of 20 cents. */
    private void restoreBehindTheReceiver(Members members) throws IOException {
        Path backup = directory.resolve("backup.zip");
        Till till = members.start().bean("n1", Till.class);
        InternalNode lost = members.bean("n1", InternalNode.class);
        till.pay(10, null).join();
        lost.snapshot().join();
        try (OutputStream out = Files.newOutputStream(backup)) {
            lost.backUp(out);
        }
        till.pay(20, null).join();
        awaitStored(10, 20);
        members.stop("n1");
        FileSystemUtils.deleteRecursively(directory.resolve("n1"));
        new BackupArchive(backup).restore(directory.resolve("n1"));
        members.start().bean("n1", InternalNode.class).recover().join();
        members.awaitReady("n1");
    }

    private static void awaitStored(long... cents) {
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(STORED.stream().mapToLong(Entry::value).toArray())
                                .containsExactly(cents));
    }

    private RaftClient client(Duration timeout) {
        return new RaftClient(List.of("127.0.0.1:" + port), InsecureChannelCredentials.create(), timeout);
    }

    private RaftClient client(Metadata headers) {
        return new RaftClient(
                List.of("127.0.0.1:" + port),
                InsecureChannelCredentials.create(),
                Duration.ofSeconds(5),
                channel -> channel.intercept(MetadataUtils.newAttachHeadersInterceptor(headers)));
    }

    /** Only n1 serves clients. A call waits for a leader for as long as its timeout. */
    private Members members(int size) {
        Members members = new Members(size, directory, Application.class, "raftify.cluster.no-majority-timeout=1m");
        members.with(
                "n1",
                List.of(
                        "raftify.service.enabled=true",
                        "spring.grpc.server.address=127.0.0.1",
                        "spring.grpc.server.port=" + port));
        members.with("n2", List.of("spring.grpc.server.enabled=false"));
        return members;
    }
}
