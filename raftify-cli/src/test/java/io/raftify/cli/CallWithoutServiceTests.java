package io.raftify.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.cli.DataDirectories.Run;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The call is repeated for half a minute before it fails. */
@Tag("slow")
class CallWithoutServiceTests {

    @Test
    void callToTheHttpPortNamesTheServiceAndHowToTurnItOn(@TempDir Path directory) {
        try (WebMember member = WebMember.start(directory, List.of(), "--raftify.service.enabled=false")) {
            Run run = member.run("call", "names.add", "[\"ann\"]", "--service=" + member.url());

            assertThat(run.exitCode()).isNotZero();
            assertThat(run.err()).contains("gRPC service", "raftify.service.enabled=true", "not the HTTP port");
        }
    }

    @Test
    void refusalOfTheServiceHasNoSuchAdvice(@TempDir Path directory) {
        try (WebMember member = WebMember.start(directory, List.of())) {
            Run run = member.run("call", "names.remove", "--service=http://" + member.service());

            assertThat(run.err()).contains("no command 'names.remove'").doesNotContain("raftify.service.enabled");
        }
    }
}
