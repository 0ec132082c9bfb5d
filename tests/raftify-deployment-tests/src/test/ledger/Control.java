package com.example.ledger;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftify.actuate.ProbedReadiness;
import io.raftify.actuate.Readiness;
import io.raftify.coordination.Lease;
import io.raftify.coordination.RaftLocks;
import io.raftify.node.NodeStatus;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.RaftException;
import io.raftify.node.RaftNode;
import io.raftify.replication.UnsupportedCommandException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Component;

/** Makes the test's calls. It answers before the member starts, so that the test can see each phase of a deployment. */
@Component
class Control implements SmartInitializingSingleton {

    private static final int OPEN_COMMANDS = 256;

    /** The connections that wait while the process is paused. */
    private static final int BACKLOG = 1_024;

    volatile boolean started;

    private final Ledger ledger;
    private final RaftLocks locks;
    private final ObjectProvider<RaftNode> member;
    private final ObjectProvider<History> history;
    private final ObjectProvider<Bulk> bulk;
    private final ObjectProvider<Wallets> wallets;
    private final ObjectProvider<SlowSnapshots> slowSnapshots;
    private final HttpServer server;
    private final Map<String, Lease> leases = new ConcurrentHashMap<>();
    private final ProbedReadiness probed = new ProbedReadiness();
    private final Semaphore queryEnds = new Semaphore(0);

    Control(
            Ledger ledger,
            RaftLocks locks,
            ObjectProvider<RaftNode> member,
            ObjectProvider<History> history,
            ObjectProvider<Bulk> bulk,
            ObjectProvider<Wallets> wallets,
            ObjectProvider<SlowSnapshots> slowSnapshots,
            @Value("${ledger.port}") int port)
            throws IOException {
        this.ledger = ledger;
        this.locks = locks;
        this.member = member;
        this.history = history;
        this.bulk = bulk;
        this.wallets = wallets;
        this.slowSnapshots = slowSnapshots;
        this.server = HttpServer.create(new InetSocketAddress("127.0.0.1", port), BACKLOG);
    }

    @Override
    public void afterSingletonsInstantiated() {
        server.createContext("/", this::handle);
        server.setExecutor(Executors.newCachedThreadPool());
        server.start();
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String request = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            byte[] answer = answer(request.split(" ")).getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, answer.length);
            exchange.getResponseBody().write(answer);
        }
    }

    private String answer(String[] request) {
        try {
            return "RETURNED " + call(request);
        } catch (ArithmeticException rule) {
            return "THREW " + rule.getMessage();
        } catch (UnsupportedCommandException unsupported) {
            return "UNSUPPORTED " + unsupported;
        } catch (ProposalRejectedException rejected) {
            return "REJECTED " + rejected;
        } catch (RaftException unknown) {
            return "UNKNOWN " + unknown;
        } catch (Exception unexpected) {
            unexpected.printStackTrace();
            return "UNEXPECTED " + unexpected;
        }
    }

    private Object call(String[] request) throws InterruptedException {
        String subject = request.length > 1 ? request[1] : "";
        return switch (request[0]) {
            case "PAY" -> ledger.pay(new Ledger.Payment(subject, Integer.parseInt(request[2]))); // -ARGUMENT_FIELD
            case "PAY" -> ledger.pay(new Ledger.Payment(subject, Integer.parseInt(request[2]), null)); // +ARGUMENT_FIELD
            case "REFUND" -> ledger.refund(subject); // +NEW_COMMAND
            case "NOTE" -> run(() -> ledger.note(subject));
            case "STAMP" -> run(() -> ledger.stamp(subject));
            case "REMIND" -> run(() -> ledger.remind(subject, null));
            case "READ" -> summary(ledger.lines(subject)); // -COSTLY
            case "READ" -> ledger.summary(subject); // +COSTLY
            case "work" -> run(() -> Work.enabled = Boolean.parseBoolean(subject));
            case "history" -> run(() -> writeHistory(Integer.parseInt(subject)));
            case "history-sizes" -> history.getObject().sizes();
            case "charge" -> wallets.getObject().charge(subject, request[2], Long.parseLong(request[3]), Integer.parseInt(request[4]), null);
            case "mark" -> run(() -> wallets.getObject().mark());
            case "audit" -> wallets.getObject().audit();
            case "trust" -> member.getObject().trust(Duration.ofSeconds(20)).handle((chosen, refused) -> refused == null ? chosen : refused).join();
            case "lag" -> run(() -> Work.lagMillis = Long.parseLong(subject));
            case "keep" -> run(() -> bulk.getObject().keep(randomBytes(subject)));
            case "pass" -> pass(randomBytes(subject));
            case "burst" -> run(() -> beginBurst(Integer.parseInt(subject)));
            case "bulk-sizes" -> bulk.getObject().sizes();
            case "begin-query" -> run(this::beginQuery);
            case "end-query" -> run(queryEnds::release);
            case "log" -> log();
            case "slow-snapshots" -> run(() -> slowSnapshots.getObject().delayBy(Integer.parseInt(subject)));
            case "hand-over" -> member.getObject().handOverLeadership(Duration.ofSeconds(5));
            case "standbys" -> member.getObject().deployment().standbys();
            case "lines" -> String.join("\n", ledger.lines(subject));
            case "tag" -> ledger.tag(subject);
            case "lock" -> lock(subject);
            case "holds" -> leases.get(subject).valid();
            case "unlock" -> run(leases.remove(subject)::close);
            case "status" -> status(Readiness::of);
            case "probe" -> status(probed::of);
            case "build" -> member.getObject().deployment().builds().get(subject);
            case "deciding" -> member.getObject().deployment().deciding();
            case "waiting" -> String.valueOf(member.getObject().deployment().waitingFor());
            case "warnings" -> member.getObject().warnings();
            default -> throw new IllegalArgumentException(request[0]);
        };
    }

    private static String run(Runnable call) {
        call.run();
        return "";
    }

    private void writeHistory(int commands) {
        Deque<CompletableFuture<Integer>> open = new ArrayDeque<>();
        for (int i = 0; i < commands; i++) {
            if (open.size() == OPEN_COMMANDS) {
                open.remove().join();
            }
            open.add(history.getObject().append());
        }
        open.forEach(CompletableFuture::join);
    }

    private static byte[] randomBytes(String size) {
        byte[] bytes = new byte[Integer.parseInt(size)];
        ThreadLocalRandom.current().nextBytes(bytes);
        return bytes;
    }

    private long pass(byte[] block) {
        try {
            return bulk.getObject().pass(block, null).join();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof RaftException cause ? cause : failed;
        }
    }

    /** Does not wait for the outcomes. */
    private void beginBurst(int commands) {
        for (int i = 0; i < commands; i++) {
            bulk.getObject().pass(new byte[0], null);
        }
    }

    /** Returns once the query runs. */
    private void beginQuery() {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        Runnable reading = () -> {
            begun.complete(null);
            queryEnds.acquireUninterruptibly();
        };
        CompletableFuture<Void> ended =
                CompletableFuture.runAsync(() -> bulk.getObject().readWhile(reading), server.getExecutor());
        CompletableFuture.anyOf(begun, ended).join();
    }

    private String log() {
        NodeStatus status = member.getObject().status();
        return "entries %d to %d, term %d".formatted(status.firstIndex(), status.lastIndex(), status.term());
    }

    private static String summary(List<String> lines) {
        return lines.size() + " " + lines.hashCode();
    }

    private boolean lock(String name) throws InterruptedException {
        locks.acquire(name, Duration.ofSeconds(20), Duration.ZERO).ifPresent(lease -> leases.put(name, lease));
        return leases.containsKey(name);
    }

    private String status(Function<NodeStatus, Readiness> rule) {
        RaftNode node = member.getIfAvailable();
        if (node == null) {
            return started + " " + started + " null 0 client";
        }
        NodeStatus status = node.status();
        Readiness readiness = rule.apply(status);
        return started + " " + (started && readiness.ready()) + " " + status.leaderId() + " "
                + status.appliedIndex() + " " + readiness.reason();
    }
}
