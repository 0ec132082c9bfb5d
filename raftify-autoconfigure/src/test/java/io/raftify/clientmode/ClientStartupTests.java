package io.raftify.clientmode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.Deterministic;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.autoconfigure.RaftifyAutoConfiguration;
import io.raftify.docs.ClientExamples.Stock;
import io.raftify.docs.ClientExamples.StockClient;
import io.raftify.leadership.LeaderOnly;
import io.raftify.leadership.Leadership;
import io.raftify.member.FreePorts;
import io.raftify.node.NodeStoppedException;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.RaftNode;
import io.raftify.node.ReadUnavailableException;
import io.raftify.node.StateSnapshot;
import io.raftify.replication.ImportReplicatedBean;
import io.raftify.replication.PendingTimers;
import io.raftify.replication.StreamedState;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** What a client accepts and rejects before it has reached a member. */
@Tag("extended")
@NullMarked
class ClientStartupTests {

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    AopAutoConfiguration.class, RaftifyAutoConfiguration.class, RaftifyClientAutoConfiguration.class));

    private final ApplicationContextRunner client = application.withPropertyValues(
            "raftify.client.members[0]=127.0.0.1:" + FreePorts.one(), "raftify.client.timeout=300ms");

    @Deterministic(value = "a client refuses it in any case", ignore = Deterministic.Kind.LOCAL_READ)
    static class Counter {

        @ReplicatedState
        int count;

        @ReplicatedCommand("counter.add")
        public int add() {
            return ++count;
        }

        @ReplicatedQuery
        public int get() {
            return count;
        }

        @LeaderOnly
        public void report() {
            System.out.println(count);
        }
    }

    static class WithGetter extends Counter {
        public boolean isEmpty() {
            return current() == 0;
        }

        private int current() {
            return count;
        }
    }

    static class Overloaded extends Counter {
        @ReplicatedQuery
        public int get(int times) {
            return count * times;
        }
    }

    static class WithCallback extends Counter {
        @ReplicatedQuery
        public boolean matches(Predicate<Integer> test) {
            return test.test(count);
        }
    }

    static class Streamed implements StreamedState {

        private int count;

        @ReplicatedCommand("streamed.add")
        public void add() {
            count++;
        }

        public int peek() {
            return count;
        }

        @Override
        public StateSnapshot snapshot() {
            int copy = count;
            return out -> new DataOutputStream(out).writeInt(copy);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            count = new DataInputStream(in).readInt();
        }
    }

    interface Partial extends Stock {
        int plain();
    }

    @ImportReplicatedBean(name = "stock", type = Partial.class)
    static class ImportsPartial {}

    @ImportReplicatedBean(name = "counter", type = Counter.class)
    static class ImportsClass {}

    @Test
    void startsWithoutMemberDiskOrReachableCluster(@TempDir Path directory) {
        client.withPropertyValues("raftify.node-id=n1", "raftify.data-dir=" + directory)
                .withBean(Counter.class)
                .run(context -> {
                    assertThat(context).doesNotHaveBean(RaftNode.class);
                    assertThat(directory).isEmptyDirectory();
                    Counter counter = context.getBean(Counter.class);
                    assertThatExceptionOfType(ProposalRejectedException.class).isThrownBy(counter::add);
                    assertThatExceptionOfType(ReadUnavailableException.class).isThrownBy(counter::get);
                    assertThat(context.getBean(Leadership.class).token()).isEmpty();
                    assertThatIllegalStateException().isThrownBy(context.getBean(PendingTimers.class)::size);
                    HealthIndicator health = context.getBean(HealthIndicator.class);
                    await().atMost(Duration.ofMinutes(1))
                            .until(() -> health.health().getStatus().equals(Status.DOWN));
                });
    }

    @ParameterizedTest
    @CsvSource({
        "WithGetter, 'isEmpty() reads the replicated field ''count'', through current()'",
        "Streamed, 'peek() reads the replicated field ''count'''",
        "Overloaded, The query is overloaded",
        "WithCallback, An argument of the query cannot be serialized",
        "ImportsPartial, neither a command nor a query",
        "ImportsClass, names a class"
    })
    void rejectsWhatWouldNotWorkOnAClient(String type, String problem) throws ClassNotFoundException {
        client.withUserConfiguration(Class.forName(getClass().getName() + "$" + type))
                .withPropertyValues("raftify.determinism.check=warn")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining(problem));
    }

    @ParameterizedTest
    @CsvSource({
        "raftify.client.members=n1=localhost:9090, without node ids",
        "raftify.client.members=localhost, is not an address",
        "raftify.client.members=member.invalid:9090, in plain text",
        "raftify.client.members=127.0.0.1.invalid:9090, in plain text",
        "raftify.client.ssl.bundle=missing, There is no SSL bundle",
        "raftify.client.timeout=0, The timeout must be"
    })
    void rejectsInvalidSettings(String setting, String problem) {
        (setting.contains("members") ? application : client)
                .withPropertyValues(setting)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining(problem));
    }

    @Test
    void importedBeanNeedsClientMode() {
        application
                .withPropertyValues("raftify.standalone=true")
                .withUserConfiguration(StockClient.class)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("application is a member"));
        application
                .withPropertyValues("raftify.enabled=false")
                .withUserConfiguration(StockClient.class)
                .run(context -> assertThatExceptionOfType(NodeStoppedException.class)
                        .isThrownBy(() -> context.getBean(Stock.class).available("pen")));
    }
}
