package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.actuate.Readiness;
import io.raftify.node.NodeStatus;
import io.raftify.node.RaftNode;
import io.raftify.testing.LocalMembers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** Real applications in one JVM, each with a member of its own: real gRPC on loopback, real files. */
final class Members implements AutoCloseable {

    /**
     * Of every member that is not given others. A disk that stalls for a second must not end in an election, and so in
     * calls of unknown outcome; and a call may wait for an election that happens all the same. Many beans
     * of these tests break a rule on purpose.
     */
    private static final Map<String, String> PATIENT = Map.of(
            "raftify.determinism.check", "warn",
            "raftify.election.timeout", "3s",
            "raftify.proposal.timeout", "30s",
            "raftify.read.timeout", "30s");

    /** A member that differs from its own build then stops, and waits for a repair. */
    static final String NO_COPIES = "raftify.repair.from-leader=false";

    /** Needed by a member that is to {@link #crash}. */
    static final String NO_SHUTDOWN_SNAPSHOT = "raftify.snapshot.shutdown-timeout=0";

    private final LocalMembers<ConfigurableApplicationContext> members = new LocalMembers<>();
    private final List<String> peers;
    private final Map<String, List<String>> ownProperties = new ConcurrentHashMap<>();
    private final Map<String, Class<?>> builds = new ConcurrentHashMap<>();
    private final Path directory;
    private final Class<?> application;
    private final List<String> properties;

    Members(int size, Path directory, Class<?> application, String... properties) {
        this.directory = directory;
        this.application = application;
        this.properties = List.of(properties);
        this.peers = LocalMembers.ids(size);
    }

    /** Which build of the application a member runs when it is started next. */
    Members runs(String id, Class<?> build) {
        builds.put(id, build);
        return this;
    }

    /** Further properties of one member alone. */
    void with(String id, List<String> own) {
        ownProperties.put(id, own);
    }

    Members start() {
        try {
            LocalMembers.together(peers, this::start);
        } catch (RuntimeException notAllStarted) {
            // Those that did start would hold ports and directories until the JVM ends.
            close();
            throw notAllStarted;
        }
        return this;
    }

    /** Some members, beside each other: one alone would wait for the others. */
    Members startOnly(String... ids) {
        LocalMembers.together(List.of(ids), this::start);
        return this;
    }

    ConfigurableApplicationContext start(String id) {
        List<String> all = new ArrayList<>(properties);
        all.addAll(ownProperties.getOrDefault(id, List.of()));
        PATIENT.forEach((name, value) -> {
            if (all.stream().noneMatch(each -> each.startsWith(name + "="))) {
                all.add(name + "=" + value);
            }
        });
        all.add("raftify.cluster.name=test");
        List<String> options = all.stream().map(each -> "--" + each).toList();
        SpringApplicationBuilder builder = new SpringApplicationBuilder(builds.getOrDefault(id, application))
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false);
        return members.start(id, () -> builder.run(members.arguments(id, directory.resolve(id), peers, options)));
    }

    void stop(String id) {
        members.stop(id);
    }

    /** Stops a member without the steps of a graceful shutdown. */
    void crash(String id) {
        bean(id, RaftNode.class).close();
        stop(id);
    }

    void awaitReady(String id) {
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(Readiness.of(status(id)).ready())
                        .as("%s %s", status(id), bean(id, RaftNode.class).warnings())
                        .isTrue());
    }

    <T> T bean(String id, Class<T> type) {
        return members.context(id).getBean(type);
    }

    NodeStatus status(String id) {
        return bean(id, RaftNode.class).status();
    }

    /** Those that run, except that one. */
    List<String> others(String id) {
        return ids().stream().filter(other -> !other.equals(id)).toList();
    }

    /** Those that run. */
    List<String> ids() {
        return peers.stream().filter(members::contains).toList();
    }

    /** Waits for one that leads. */
    String leader() {
        return await().alias("a member leads")
                .atMost(Duration.ofSeconds(30))
                .until(() -> ids().stream().filter(id -> status(id).leading()).findFirst(), Optional::isPresent)
                .orElseThrow();
    }

    String follower() {
        String leader = leader();
        return ids().stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();
    }

    @Override
    public void close() {
        members.stopLeaderLast(
                context -> context.getBean(RaftNode.class).status().leading());
    }
}
