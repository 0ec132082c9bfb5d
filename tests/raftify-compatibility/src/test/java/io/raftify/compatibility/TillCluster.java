package io.raftify.compatibility;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.node.RaftException;
import io.raftify.node.RaftNode;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.awaitility.core.ConditionFactory;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.test.util.ReflectionTestUtils;

/**
 * Members of the {@link Till}, with the class files of a baseline. Those files identify the build to which the stored settings and the
 * disabled commands belong, and each compiler would write other ones.
 */
final class TillCluster implements AutoCloseable {

    static final String JAR = "till.jar";
    static final long OLD_FEE = 1;
    static final long NEW_FEE = 2;

    /** Matches the names of the classes, and those of their files. */
    static final Predicate<String> CLASSES = name -> name.matches("io.raftify.compatibility.Till(\\$\\w+)?(\\.class)?");

    private final URLClassLoader loader;
    private final LocalCluster cluster;

    TillCluster(Path jar, Path directory) throws IOException, ClassNotFoundException {
        loader = new URLClassLoader(new URL[] {jar.toUri().toURL()}, new FilteredClassLoader(CLASSES));
        cluster = new LocalCluster(directory, loader.loadClass(Till.Application.class.getName()));
    }

    /** Retries until the cluster is available. */
    static ConditionFactory patiently(String goal) {
        return await(goal)
                .atMost(LocalCluster.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .ignoreExceptionsInstanceOf(RaftException.class);
    }

    void start(long fee, String... ids) {
        start(List.of(), fee, ids);
    }

    void start(List<String> options, long fee, String... ids) {
        List<String> arguments = new ArrayList<>(options);
        arguments.add(EarlyClock.OPTION);
        arguments.add("--till.fee=" + fee);
        arguments.add("--raftify.determinism.check=warn");
        for (String id : ids) {
            cluster.start(id, LocalCluster.MEMBERS, arguments.toArray(String[]::new));
        }
    }

    void stop(String id) {
        cluster.stop(id);
    }

    RaftNode node(String id) {
        return cluster.node(id);
    }

    /** Waits until the member's application has started. */
    Object till(String id) {
        return cluster.context(id).getBean("till");
    }

    /** Calls a method of the {@link Till} on a member. */
    String call(String id, String method, Object... arguments) {
        return Objects.toString(ReflectionTestUtils.<Object>invokeMethod(till(id), method, arguments));
    }

    /** Retries with the order as the idempotency key, and returns the amount. */
    long charge(String id, String order) {
        return Long.parseLong(
                requireNonNull(patiently(id + " charges").until(() -> call(id, "charge", order), Objects::nonNull)));
    }

    /** The first answer of a member to a linearizable query. */
    String content(String id) {
        return patiently(id + " answers").until(() -> call(id, "content"), Objects::nonNull);
    }

    /** A member may refuse to answer at first, but its first answer must be right. */
    void assertAnswer(String content, String... ids) {
        for (String id : ids) {
            assertThat(content(id)).as(id).isEqualTo(content);
        }
    }

    @Override
    public void close() throws IOException {
        cluster.close();
        loader.close();
    }
}
