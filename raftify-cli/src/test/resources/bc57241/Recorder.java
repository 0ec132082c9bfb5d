package io.raftify.cli;

import com.google.protobuf.ByteString;
import io.raftify.node.*;
import io.raftify.replication.wire.*;
import io.raftify.storage.GiveUps;
import io.raftify.storage.lmdb.LmdbMemberStore;
import java.net.URI;
import java.net.http.*;
import java.nio.file.*;
import java.time.*;
import java.util.*;
import org.springframework.util.FileSystemUtils;

/**
 * Wrote the archives beside this file. Compile it with Ledger, LocalCluster, LocalMembers and FreePorts against the sample
 * application of release bc57241, run it in an empty directory, and zip each directory that it creates. sample-sources.zip is
 * that release's sample-app/src/main/java and application.yml, unchanged.
 */
class Recorder {

    static final List<Integer> PORTS = List.of(19471, 19472, 19473);
    static final Duration WAIT = Duration.ofSeconds(60);
    /** Log time is moved here, so that the recorded keys never expire in a test. */
    static final long FUTURE = Instant.parse("2200-01-01T00:00:00Z").toEpochMilli();

    static LocalCluster cluster;

    public static void main(String[] arguments) throws Exception {
        ledger();
        journal();
        sample();
        System.exit(0);
    }

    /** n1 has no snapshot, n2 an early one, n3 one that covers everything. */
    static void ledger() throws Exception {
        startLedger();
        bean("n1").pay("expired", 1, Set.of());
        bean("n2").pay("used-again", 2, Set.of());
        bean("n3").stamp(null);
        long session = open();
        // Storing this key expires the two above.
        bean("n1").pay("early", 10, Set.of("a", "b"));
        fails(() -> bean("n2").pay("early-failure", -500, Set.of()));
        stamp(session, 1, 1);
        snapshot("n2");

        stamp(session, 1, 1); // a duplicate across the snapshot
        stamp(session, 2, 2);
        stamp(session, 2, 2); // a duplicate within the tail
        stamp(session, 1, 1); // already answered
        stamp(session + 1, 1, 1); // no such session
        propose(entry().setResolve(ResolveCommand.newBuilder().setId(id(session, 3))));
        stamp(session, 3, 2); // resolved before it arrived
        bean("n3").pay("early", 10, Set.of("b", "a"));
        fails(() -> bean("n3").pay("early", 11, Set.of()));
        bean("n2").pay("used-again", 2, Set.of());
        bean("n1").pay("late", 100, Set.of("c"));
        fails(() -> bean("n2").pay("late-failure", -500, Set.of()));
        cluster.close();

        startLedger("--raftify.proposal.timeout=4s", "--raftify.proposal.give-up-after=8s");
        bean("n1").stamp(null);
        Ledger.hanging = true;
        fails(() -> {
            bean("n1").hang("hung");
            return null;
        });
        Thread.sleep(20_000);
        cluster.close();

        startLedger();
        fails(() -> {
            bean("n1").hang("hung");
            return null;
        });
        bean("n2").pay("last", 1000, Set.of("x".repeat(9000)));
        snapshot("n3");
        String state = bean("n1").state();
        if (!state.equals(bean("n2").state()) || !state.equals(bean("n3").state())) {
            throw new AssertionError("The members differ");
        }
        Files.writeString(Path.of("ledger/state.txt"), state);
        cluster.close();

        // As if n1 had stopped before it learned the decision.
        FileSystemUtils.copyRecursively(Path.of("ledger/n1"), Path.of("ledger/undecided"));
        try (LmdbMemberStore store = LmdbMemberStore.open(Path.of("ledger/undecided"), "raftify", "n1", 1 << 20)) {
            long index = store.giveUps().get().givenUp().first();
            store.giveUps().put(GiveUps.NONE.promised(index, store.meta().getTerm()));
        }
    }

    static void journal() throws Exception {
        StringBuilder text = new StringBuilder();
        StateMachine machine = new StateMachine() {
            public byte[] apply(long index, long term, byte[] command) {
                return text.append(new String(command)).toString().getBytes();
            }

            public StateSnapshot snapshot() {
                byte[] bytes = text.toString().getBytes();
                return out -> out.write(bytes);
            }

            public void restore(StoredSnapshot snapshot) {
                throw new UnsupportedOperationException();
            }
        };
        RaftNodeSettings settings = RaftNodeSettings.builder()
                .nodeId("n1")
                .clusterName("raftify")
                .dataDir(Path.of("journal/n1"))
                .peer("n1", PeerAddress.parse("127.0.0.1:" + PORTS.get(0)))
                .build();
        try (RaftNode node = RaftNode.create(settings, machine)) {
            node.start();
            node.propose("one ".getBytes(), WAIT).get();
            node.snapshot().get();
            node.propose("two ".getBytes(), WAIT).get();
            node.propose("two ".getBytes(), WAIT).get();
        }
    }

    /** 120 sales, a conflict after every seventh, a refund of every tenth. n1 has no snapshot, n2 one, n3 two. */
    static void sample() throws Exception {
        start(Class.forName("io.raftify.sample.SampleApplication"), "sample");
        for (int sale = 1; sale <= 120; sale++) {
            String id = LocalCluster.IDS.get(sale % 3);
            String seat = "/shows/" + (1 + sale % 2) + "/seats/" + sale;
            http(id, "POST", seat, "{\"orderId\":\"order-" + sale + "\",\"buyer\":\"buyer-" + sale + "\"}");
            if (sale % 7 == 0) {
                http(id, "POST", seat, "{\"orderId\":\"other\",\"buyer\":\"other\"}");
            }
            if (sale % 10 == 0) {
                http(id, "DELETE", seat + "?orderId=order-" + sale, "");
            }
            if (sale == 30 || sale == 55 || sale == 95) {
                snapshot(sale == 55 ? "n2" : "n3");
            }
        }
        for (int show = 1; show <= 2; show++) {
            Files.writeString(Path.of("sample/show-" + show + ".json"), http("n1", "GET", "/shows/" + show, ""));
        }
        cluster.close();
    }

    static String http(String id, String method, String path, String body) throws Exception {
        String port = cluster.member(id).getEnvironment().getProperty("local.server.port");
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString()).body();
    }

    static void startLedger(String... properties) {
        List<String> all = new ArrayList<>(List.of(properties));
        all.addAll(List.of("--spring.main.web-application-type=none", "--raftify.cluster.name=raftify"));
        start(LocalCluster.LedgerApplication.class, "ledger", all.toArray(String[]::new));
    }

    static void start(Class<?> application, String directory, String... properties) {
        cluster = new LocalCluster(application, Path.of(directory), PORTS, properties);
        LocalCluster.IDS.forEach(id -> node(id).readIndex(WAIT).join());
    }

    static Ledger bean(String id) {
        return cluster.member(id).getBean(Ledger.class);
    }

    static RaftNode node(String id) {
        return cluster.member(id).getBean(RaftNode.class);
    }

    static void snapshot(String id) {
        node(id).readIndex(WAIT).join();
        node(id).snapshot().join();
    }

    static void fails(java.util.concurrent.Callable<?> call) {
        try {
            call.call();
        } catch (Exception expected) {
            System.out.println("expected: " + expected);
            return;
        }
        throw new AssertionError("The call succeeded");
    }

    static long open() throws Exception {
        return propose(entry().setOpenSession(OpenSession.getDefaultInstance())).getSession();
    }

    static void stamp(long session, long sequence, long answeredBelow) throws Exception {
        propose(entry().setCommand(CommandEnvelope.newBuilder()
                .setCodec("cbor")
                .setCommand("stamp")
                .setVersion(1)
                .setId(id(session, sequence))
                .setAnsweredBelow(answeredBelow)
                .setSeed(ByteString.copyFromUtf8("%016d".formatted(sequence)))
                .setPayload(ByteString.copyFrom(new byte[] {(byte) 0x80}))));
    }

    static CommandId.Builder id(long session, long sequence) {
        return CommandId.newBuilder().setSession(session).setSequence(sequence);
    }

    static LogEntry.Builder entry() {
        return LogEntry.newBuilder().setFormatVersion(2).setProposer("n3").setProposedAtMillis(FUTURE);
    }

    static EntryOutcome propose(LogEntry.Builder entry) throws Exception {
        return EntryOutcome.parseFrom(node("n3").propose(entry.build().toByteArray(), WAIT).get());
    }
}
