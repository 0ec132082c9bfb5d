package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.actuate.RaftHealthIndicator;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.leadership.LeaderOnly;
import io.raftify.member.FreePorts;
import io.raftify.node.StateSnapshot;
import io.raftify.replication.StreamedState;
import io.raftify.seam.InternalNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.OverridingClassLoader;
import org.springframework.core.io.ClassPathResource;

/** A check that cannot be made shows in the member's warnings. */
@Tag("extended")
@NullMarked
class SkippedChecksTests {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(AopAutoConfiguration.class, RaftifyAutoConfiguration.class))
            .withPropertyValues(
                    "raftify.standalone=true",
                    "raftify.storage.type=memory",
                    "raftify.cluster.peers.n1=127.0.0.1:" + FreePorts.one());

    @Test
    void ordinaryApplicationHasNoWarning() {
        runner.withUserConfiguration(Prices.class, Report.class, StreamedWithoutComparison.class)
                .run(context -> assertThat(context.getBean(InternalNode.class).warnings())
                        .isEmpty());
    }

    @Test
    void streamedStateWithoutADigestShowsInHealth() {
        runner.withUserConfiguration(Streamed.class).run(context -> {
            RaftHealthIndicator health =
                    new RaftHealthIndicator(context.getBean(InternalNode.class), () -> null, () -> null, () -> null);
            assertThat(health.health().getDetails().get("checkSkipped"))
                    .asString()
                    .contains("is not compared", "digest()");
        });
    }

    @Test
    void unreadableClassOfAReplicatedBean() throws ClassNotFoundException {
        assertSkipped(Prices.class, name -> name.endsWith("$Prices.class"), "$Prices has no class file");
    }

    @Test
    void unreadableClassOfAValue() throws ClassNotFoundException {
        assertSkipped(
                Prices.class,
                name -> name.endsWith("$Price.class"),
                "there is no class file for " + Price.class.getName());
    }

    @Test
    void unreadableClassOfALeaderOnlyBean() throws ClassNotFoundException {
        assertSkipped(Report.class, name -> name.endsWith("$Report.class"), "not checked for self-invocation");
    }

    @Test
    void classOfANewerJavaIsNamedAsTheCause(@TempDir Path directory) throws Exception {
        String name = Prices.class.getName().replace('.', '/') + ".class";
        byte[] file = new ClassPathResource(name).getContentAsByteArray();
        file[7] = 44 + 80; // The major version.
        Files.createDirectories(directory.resolve(name).getParent());
        URL newer = Files.write(directory.resolve(name), file).toUri().toURL();
        ClassLoader loader = new HidingLoader(resource -> false) {
            @Override
            public @Nullable URL getResource(String resource) {
                return resource.equals(name) ? newer : super.getResource(resource);
            }
        };

        runner.withClassLoader(loader)
                .withBean("bean", loader.loadClass(Prices.class.getName()))
                .run(context -> assertThat(context.getBean(InternalNode.class)
                                .operatorWarnings()
                                .get("checkSkipped"))
                        .contains("$Prices is compiled for Java 80", "Upgrade raftify"));
    }

    @Test
    void missingPropertyMetadata() throws ClassNotFoundException {
        assertSkipped(
                Report.class, name -> name.endsWith("configuration-metadata.json"), "Misspelled raftify properties");
    }

    private void assertSkipped(Class<?> bean, Predicate<String> hidden, String message) throws ClassNotFoundException {
        ClassLoader loader = new HidingLoader(hidden);
        runner.withClassLoader(loader)
                .withBean("bean", loader.loadClass(bean.getName()))
                .run(context -> assertThat(context.getBean(InternalNode.class).warnings())
                        .hasEntrySatisfying(
                                "checkSkipped", warning -> assertThat(warning).contains(message)));
    }

    @Test
    void heapCheckThatKeepsFailing() {
        runner.run(context -> {
            InternalNode node = context.getBean(InternalNode.class);
            HeapWatch watch = context.getBean(HeapWatch.class);
            watch.close();

            watch.failed(new IOException("once"));
            assertThat(node.warnings()).isEmpty();

            await().until(() -> {
                watch.failed(new IOException("again"));
                return node.warnings().containsKey("checkFailing");
            });
        });
    }

    @Test
    void digestThatFailsShowsUntilItSucceeds() {
        runner.withUserConfiguration(FailingDigest.class).run(context -> {
            InternalNode node = context.getBean(InternalNode.class);
            FailingDigest bean = context.getBean(FailingDigest.class);

            bean.set((byte) 1);
            await().untilAsserted(() ->
                    assertThat(node.warnings().get("checkFailing")).contains("not compared", "FailingDigest"));

            bean.set((byte) 2);
            await().untilAsserted(() -> assertThat(node.warnings()).isEmpty());
        });
    }

    /** Defines the beans of this test itself, and does not return some resources. */
    private static class HidingLoader extends OverridingClassLoader {

        private final Predicate<String> hidden;

        HidingLoader(Predicate<String> hidden) {
            super(SkippedChecksTests.class.getClassLoader());
            this.hidden = hidden;
        }

        @Override
        protected boolean isEligibleForOverriding(String name) {
            return name.startsWith(SkippedChecksTests.class.getName());
        }

        @Override
        public @Nullable URL getResource(String name) {
            return hidden.test(name) ? null : super.getResource(name);
        }

        @Override
        public Enumeration<URL> getResources(String name) throws IOException {
            return hidden.test(name) ? Collections.emptyEnumeration() : super.getResources(name);
        }
    }

    public record Price(long cents) {}

    public static class Prices {

        @ReplicatedState
        private Price price = new Price(0);

        @ReplicatedCommand("prices.set")
        public Price set(Price next) {
            Price previous = price;
            price = next;
            return previous;
        }
    }

    public static class Report {

        @LeaderOnly
        public void send() {}
    }

    public static class Streamed implements StreamedState {

        int last;

        @ReplicatedCommand("streamed.set")
        public void set(byte value) {
            last = value;
        }

        @Override
        public StateSnapshot snapshot() {
            int captured = last;
            return out -> out.write(captured);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            last = in.read();
        }
    }

    public static class FailingDigest extends Streamed {

        @Override
        public byte[] digest() {
            if (last == 1) {
                throw new IllegalStateException("no digest");
            }
            return new byte[] {(byte) last};
        }
    }

    public static class StreamedWithoutComparison extends Streamed {

        @Override
        public byte @Nullable [] digest() {
            return null;
        }
    }
}
