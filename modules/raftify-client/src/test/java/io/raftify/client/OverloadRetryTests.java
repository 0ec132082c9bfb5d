package io.raftify.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.InsecureChannelCredentials;
import io.grpc.Status.Code;
import io.raftify.client.wire.Answer;
import io.raftify.client.wire.Answers;
import io.raftify.client.wire.Failure;
import io.raftify.client.wire.Invocation;
import io.raftify.client.wire.MemberInfo;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Where a client repeats a command that was refused for overload, and how often. */
@NullMarked
@Timeout(120)
class OverloadRetryTests {

    private static final Duration LONG = Duration.ofMinutes(10);

    private final ScriptedMember leader = new ScriptedMember();
    private final ScriptedMember follower = new ScriptedMember();
    private final ClusterConnection connection = new ClusterConnection(
            List.of(leader.address(), follower.address()), InsecureChannelCredentials.create(), channel -> {});

    @BeforeEach
    void appointLeader() {
        leader.leader = true;
    }

    @AfterEach
    void stop() {
        connection.close();
        leader.close();
        follower.close();
    }

    @Test
    void refusalOfTheClusterIsRetriedAtTheLeader() {
        leader.script = (stream, call) -> {
            if (leader.streamed.size() <= 2) {
                refuseForTheCluster(stream, call);
            } else {
                stream.echo(call);
            }
        };

        assertThat(invoke("1").join().getJson()).isEqualTo("1");
        assertThat(invoke("2").join().getJson()).isEqualTo("2");

        assertThat(leader.streamed).extracting(Invocation::getJson).containsExactly("1", "1", "1", "2");
        assertThat(follower.streamed).isEmpty();
    }

    @Test
    void refusalOfOneMemberIsRetriedAtAnother() {
        leader.failWith(Code.ABORTED, Protocol.OVERLOADED);

        assertThat(invoke("1").join().getJson()).isEqualTo("1");

        assertThat(leader.streamed).hasSize(1);
        assertThat(follower.streamed).hasSize(1);
    }

    @Test
    void retryLeavesALeaderThatStopsAfterARefusalOfTheCluster() {
        leader.script = (stream, call) -> {
            leader.failWith(Code.ABORTED, Protocol.OVERLOADED);
            refuseForTheCluster(stream, call);
        };

        assertThat(invoke("1").join().getJson()).isEqualTo("1");

        assertThat(leader.streamed).hasSize(2);
        assertThat(follower.streamed).hasSize(1);
    }

    @Test
    void memberThatIsCutOffCannotSpeakForTheCluster() {
        leader.script = (stream, call) -> {
            stream.write(Answers.newBuilder().setMember(MemberInfo.newBuilder().setProblem("it reaches no majority")));
            refuseForTheCluster(stream, call);
        };

        assertThat(invoke("1").join().getJson()).isEqualTo("1");

        assertThat(leader.streamed).hasSize(1);
        assertThat(follower.streamed).hasSize(1);
    }

    @Tag("extended")
    @Test
    void everyRetryAfterARefusalOfTheClusterNeedsBudget() {
        leader.script = OverloadRetryTests::refuseForTheCluster;
        follower.script = leader.script;
        int commands = 4 * RetryBudget.MAX_RETRIES;
        long start = System.nanoTime();

        List<CompletableFuture<Answer>> calls =
                IntStream.range(0, commands).mapToObj(i -> invoke("" + i)).toList();
        ClusterConnectionTests.until(() -> attempts() >= commands + RetryBudget.MAX_RETRIES + 100);

        long retries = (long) attempts() - commands;
        // The budget was full at the start, and earns a retry in 20 ms.
        long earned = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start) / 20 + 1;
        assertThat(retries).isLessThanOrEqualTo(RetryBudget.MAX_RETRIES + earned);
        assertThat(calls).noneMatch(CompletableFuture::isDone);
    }

    private int attempts() {
        return leader.streamed.size() + follower.streamed.size();
    }

    private CompletableFuture<Answer> invoke(String json) {
        return connection.invoke(
                Invocation.newBuilder().setName("a").setJson(json).build(), Map.of(), LONG);
    }

    private static void refuseForTheCluster(ScriptedMember.Stream stream, Invocation call) {
        Failure.Builder refusal = Failure.newBuilder()
                .setCode(Code.ABORTED.value())
                .setType(Protocol.OVERLOADED)
                .setClusterOverloaded(true);
        stream.send(Answer.newBuilder().setId(call.getId()).setFailure(refusal));
    }
}
