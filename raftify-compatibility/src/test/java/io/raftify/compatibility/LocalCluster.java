package io.raftify.compatibility;

import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;

import io.raftify.member.FreePorts;
import io.raftify.node.RaftException;
import io.raftify.node.RaftNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** Members of the ledger application in this JVM, each with a data directory named after it. */
final class LocalCluster implements AutoCloseable {

    static final Duration TIMEOUT = Duration.ofMinutes(2);
    static final List<String> MEMBERS = List.of("n1", "n2", "n3");

    private final Path directory;
    private final Map<String, String> addresses = new HashMap<>();
    private final Map<String, ConfigurableApplicationContext> contexts = new LinkedHashMap<>();

    LocalCluster(Path directory) {
        this.directory = directory;
    }

    ConfigurableApplicationContext start(String id, List<String> peers, String... options) {
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.add("--raftify.node-id=" + id);
        arguments.add("--raftify.data-dir=" + directory.resolve(id));
        arguments.add("--raftify.proposal.timeout=60s");
        arguments.add("--raftify.read.timeout=60s");
        peers.forEach(peer -> arguments.add("--raftify.cluster.peers." + peer + "=" + address(peer)));
        ConfigurableApplicationContext context =
                SpringApplication.run(LedgerApplication.class, arguments.toArray(String[]::new));
        contexts.put(id, context);
        return context;
    }

    String address(String id) {
        return addresses.computeIfAbsent(id, unused -> "127.0.0.1:" + FreePorts.one());
    }

    RaftNode node(String id) {
        return requireNonNull(contexts.get(id)).getBean(RaftNode.class);
    }

    /** Returns the member's bean once it answers linearizable queries. */
    Ledger ledger(String id) {
        Ledger ledger = requireNonNull(contexts.get(id)).getBean(Ledger.class);
        await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(RaftException.class)
                .untilAsserted(ledger::statement);
        return ledger;
    }

    @Override
    public void close() {
        contexts.values().forEach(ConfigurableApplicationContext::close);
    }
}
