package io.raftify.compatibility;

import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;

import io.raftify.node.RaftException;
import io.raftify.node.RaftNode;
import io.raftify.node.Role;
import io.raftify.testing.LocalMembers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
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
    private final LocalMembers<ConfigurableApplicationContext> members = new LocalMembers<>();
    private final Map<String, RaftNode> nodes = new HashMap<>();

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
        List<String> all = new ArrayList<>(List.of(options));
        all.add("--raftify.proposal.timeout=60s");
        all.add("--raftify.read.timeout=60s");
        String[] arguments = members.arguments(id, directory.resolve(id), peers, all);
        CompletableFuture<RaftNode> created = new CompletableFuture<>();
        SpringApplication application =
                new SpringApplication(new DefaultResourceLoader(source.getClassLoader()), source);
        application.addInitializers((GenericApplicationContext context) -> context.registerBean(
                SmartInitializingSingleton.class, () -> () -> created.complete(context.getBean(RaftNode.class))));
        CompletableFuture<ConfigurableApplicationContext> started = members.startInBackground(
                        id, () -> application.run(arguments))
                .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        await().atMost(TIMEOUT)
                .until(() -> started.isDone()
                        || (created.isDone() && created.join().status().role() != Role.STOPPED));
        nodes.put(id, started.isDone() ? started.join().getBean(RaftNode.class) : created.join());
    }

    /** Stops a member gracefully. It can be started again. */
    void stop(String id) {
        members.stop(id);
    }

    String address(String id) {
        return members.address(id);
    }

    RaftNode node(String id) {
        return requireNonNull(nodes.get(id));
    }

    /** Waits until the application has started. */
    ConfigurableApplicationContext context(String id) {
        return members.context(id);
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
        members.close();
    }
}
