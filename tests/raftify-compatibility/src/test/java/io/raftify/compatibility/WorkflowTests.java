package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the GitHub workflows. If ShellCheck is installed, actionlint also checks their scripts. */
@Tag("slow")
class WorkflowTests {

    @Test
    void workflowsPassActionlint() throws Exception {
        Workspace.assumeInstalled("actionlint");
        Path workflows = Workspace.CHECKOUT.resolve(".github/workflows");
        List<String> command = new ArrayList<>(List.of("actionlint"));
        command.addAll(List.of(workflows.toFile().list()));

        assertThat(Workspace.run("actionlint", workflows, command)).isEmpty();
    }
}
