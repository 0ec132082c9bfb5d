package io.raftify.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.raftify.client.wire.ChangeRequest;
import io.raftify.client.wire.RaftServiceGrpc;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.actuate.endpoint.EndpointsSupplier;
import org.springframework.boot.actuate.endpoint.ExposableEndpoint;
import org.springframework.boot.actuate.endpoint.Operation;
import org.springframework.boot.actuate.endpoint.OperationType;
import org.springframework.boot.actuate.endpoint.jmx.JmxEndpointsSupplier;
import org.springframework.boot.actuate.endpoint.web.WebEndpointsSupplier;

/** Only an endpoint's own {@code access} property opens the backup and the operations that change the cluster. */
@NullMarked
@Tag("extended")
class EndpointAccessTests {

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            endpoints.access.default=read-only                                       | ''
            endpoints.access.default=unrestricted endpoint.raftkeys.access=unrestricted | raftkeys
            endpoints.enabled-by-default=true                                        | ''
            endpoint.raftbackup.enabled=true endpoint.raftlocks.enabled=true         | ''
            endpoint.raftbackup.access=read-only endpoint.raftlocks.access=unrestricted | raftbackup raftlocks
            endpoint.raft.access=unrestricted endpoints.access.max-permitted=read-only | ''
            """)
    void settingForAllEndpointsOpensNothing(String settings, String opened) {
        try (WebMember member = start(settings.split(" ", -1))) {
            assertThat(String.join(" ", opened(member.context().getBean(WebEndpointsSupplier.class))))
                    .isEqualTo(opened);
            assertThat(String.join(" ", opened(member.context().getBean(JmxEndpointsSupplier.class))))
                    .isEqualTo(opened.replace("raftbackup ", ""));
            member.succeeds("members");
        }
    }

    @Test
    void refusalsNameTheEndpointsOwnProperty() {
        try (WebMember member = start("endpoints.access.default=unrestricted")) {
            assertThat(member.run("snapshot").err()).contains("management.endpoint.raft.access=unrestricted");
            assertThat(member.run("backup", directory.resolve("backup.zip")).err())
                    .contains("management.endpoint.raftbackup.access=read-only");

            ManagedChannel channel = Grpc.newChannelBuilder(member.service(), InsecureChannelCredentials.create())
                    .build();
            try {
                assertThatExceptionOfType(StatusRuntimeException.class)
                        .isThrownBy(() -> RaftServiceGrpc.newBlockingStub(channel)
                                .change(ChangeRequest.newBuilder()
                                        .setAction("snapshot")
                                        .build()))
                        .withMessageContaining("management.endpoint.raft.access");
            } finally {
                channel.shutdownNow();
            }
        }
    }

    private WebMember start(String... settings) {
        List<String> arguments = new ArrayList<>(List.of(
                "--management.endpoints.web.exposure.include=*",
                "--management.endpoints.jmx.exposure.include=*",
                "--spring.jmx.enabled=true",
                "--spring.jmx.unique-names=true",
                "--raftify.coordination.enabled=true"));
        for (String setting : settings) {
            arguments.add("--management." + setting);
        }
        return WebMember.startClosed(
                directory.resolve("n1"), List.of(TimersCommandTests.Reminders.class), arguments.toArray(String[]::new));
    }

    private static Set<String> opened(EndpointsSupplier<? extends ExposableEndpoint<? extends Operation>> endpoints) {
        Set<String> ids = new TreeSet<>();
        for (ExposableEndpoint<? extends Operation> endpoint : endpoints.getEndpoints()) {
            String id = endpoint.getEndpointId().toLowerCaseString();
            for (Operation operation : endpoint.getOperations()) {
                if (id.equals("raftbackup") || (id.startsWith("raft") && operation.getType() != OperationType.READ)) {
                    ids.add(id);
                }
            }
        }
        return ids;
    }
}
