package io.raftify.compatibility;

import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;

import io.raftify.member.FreePorts;
import io.raftify.node.RaftException;
import io.raftify.node.RaftNode;
import io.raftify.node.Role;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.io.DefaultResourceLoader;

/** Members of an application in this JVM, each with a data directory named after it. */
final class LocalCluster implements AutoCloseable {

    static final Duration TIMEOUT = Duration.ofMinutes(4);
    static final List<String> MEMBERS = List.of("n1", "n2", "n3");

    private final Path directory;
    private final Class<?> source;
    private final Map<String, String> addresses = new HashMap<>();
    private final Map<String, RaftNode> nodes = new HashMap<>();
    private final Map<String, CompletableFuture<ConfigurableApplicationContext>> contexts = new LinkedHashMap<>();

    /** Runs the ledger application. */
    LocalCluster(Path directory) {
        this(directory, LedgerApplication.class);
    }

    LocalCluster(Path directory, Class<?> source) {
        this.directory = directory;
        this.source = source;
    }

    /** Returns once the member runs. Its application finishes starting in the background, since that waits for a leader. */
    void start(String id, List<String> peers, String... options) {
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.add("--raftify.node-id=" + id);
        arguments.add("--raftify.data-dir=" + directory.resolve(id));
        arguments.add("--raftify.proposal.timeout=60s");
        arguments.add("--raftify.read.timeout=60s");
        peers.forEach(peer -> arguments.add("--raftify.cluster.peers." + peer + "=" + address(peer)));
        CompletableFuture<RaftNode> created = new CompletableFuture<>();
        SpringApplication application =
                new SpringApplication(new DefaultResourceLoader(source.getClassLoader()), source);
        application.addInitializers((GenericApplicationContext context) -> context.registerBean(
                SmartInitializingSingleton.class, () -> () -> created.complete(context.getBean(RaftNode.class))));
        CompletableFuture<ConfigurableApplicationContext> started = CompletableFuture.supplyAsync(
                        () -> application.run(arguments.toArray(String[]::new)), task -> new Thread(task, id).start())
                .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        contexts.put(id, started);
        await().atMost(TIMEOUT)
                .until(() -> started.isDone()
                        || (created.isDone() && created.join().status().role() != Role.STOPPED));
        nodes.put(id, started.isDone() ? started.join().getBean(RaftNode.class) : created.join());
    }

    /** Stops a member gracefully. It can be started again. */
    void stop(String id) {
        requireNonNull(contexts.remove(id)).join().close();
    }

    String address(String id) {
        return addresses.computeIfAbsent(id, unused -> "127.0.0.1:" + FreePorts.one());
    }

    RaftNode node(String id) {
        return requireNonNull(nodes.get(id));
    }

    /** Waits until the application has started. */
    ConfigurableApplicationContext context(String id) {
        return requireNonNull(contexts.get(id)).join();
    }

    /** Returns the member's bean once it answers linearizable queries. */
    Ledger ledger(String id) {
        Ledger ledger = context(id).getBean(Ledger.class);
        await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(RaftException.class)
                .untilAsserted(ledger::statement);
        return ledger;
    }

    @Override
    public void close() {
        CompletableFuture.allOf(contexts.values().stream()
                        .map(started -> started.thenAccept(ConfigurableApplicationContext::close))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }
}
