package io.raftify.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.member.FreePorts;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "Other systems let a wildcard and a loopback socket share a port")
@ExtendWith(OutputCaptureExtension.class)
class PortClashTests {

    @Test
    void grpcServerOnTheRaftPortIsExplained(@TempDir Path directory, CapturedOutput output) {
        int port = FreePorts.one();

        assertThatThrownBy(() -> WebMember.start(
                                directory,
                                List.of(),
                                "--spring.grpc.server.port=" + port,
                                "--raftify.cluster.peers.n1=127.0.0.1:" + port)
                        .close())
                .isInstanceOf(RuntimeException.class);

        assertThat(output.getAll().lines().filter(line -> line.startsWith("Set 'spring.grpc.server.port'")))
                .hasSize(1);
    }
}
