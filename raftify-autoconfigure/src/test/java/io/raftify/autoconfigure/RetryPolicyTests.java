package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.raftify.client.wire.CallRequest;
import io.raftify.client.wire.CallResponse;
import io.raftify.client.wire.RaftServiceGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/** Runs the gRPC retry policy of docs/remote-clients.md against a server that fails chosen attempts. */
@Tag("extended")
@NullMarked
class RetryPolicyTests {

    private static final Path PAGE = Path.of("../docs/remote-clients.md");
    private static final int CALLS = 400;

    private final AtomicInteger attempts = new AtomicInteger();

    /** With round robin, one failing member of three gets every third attempt. */
    @Test
    void oneFailingMemberOfThreeNeverUsesUpTheRetries() throws IOException {
        assertThat(successes(Status.UNAVAILABLE, attempt -> attempt % 3 == 0)).isEqualTo(CALLS);
    }

    @Test
    void retriesStopWhileTheClusterRefusesEveryCall() throws IOException {
        assertThat(successes(Status.ABORTED, attempt -> true)).isZero();
        assertThat(attempts.get()).isBetween(CALLS + 1, CALLS + 100);
    }

    private int successes(Status failure, IntPredicate fails) throws IOException {
        Map<String, Object> policy = policy();
        Server server = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(new RaftServiceGrpc.RaftServiceImplBase() {
                    @Override
                    public void call(CallRequest request, StreamObserver<CallResponse> caller) {
                        if (fails.test(attempts.incrementAndGet())) {
                            caller.onError(failure.asRuntimeException());
                        } else {
                            caller.onNext(CallResponse.getDefaultInstance());
                            caller.onCompleted();
                        }
                    }
                })
                .build()
                .start();
        String address = "127.0.0.1:" + server.getPort();
        ManagedChannel channel = Grpc.newChannelBuilder(address, InsecureChannelCredentials.create())
                .defaultServiceConfig(policy)
                .build();
        try {
            int successes = 0;
            for (int i = 0; i < CALLS; i++) {
                try {
                    RaftServiceGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(1, TimeUnit.MINUTES)
                            .call(CallRequest.getDefaultInstance());
                    successes++;
                } catch (StatusRuntimeException failed) {
                    assertThat(failed.getStatus().getCode()).isEqualTo(failure.getCode());
                }
            }
            return successes;
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }

    /** The policy with short pauses. gRPC for Java takes its numbers as doubles. */
    private static Map<String, Object> policy() throws IOException {
        Matcher found = Pattern.compile("(?s)```json\n(.*?)```").matcher(Files.readString(PAGE));
        assertThat(found.find()).as("a policy in %s", PAGE).isTrue();
        String json = found.group(1).replace("0.2s", "0.001s").replaceAll(": (\\d+)(?=[,}])", ": $1.0");
        return JsonMapper.shared().readValue(json, new TypeReference<Map<String, Object>>() {});
    }
}
