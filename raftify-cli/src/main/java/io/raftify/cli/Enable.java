package io.raftify.cli;

import java.util.Map;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import tools.jackson.databind.JsonNode;

/** The {@code enable} subcommand. */
@Command(
        name = "enable",
        description = {
            "Enables the commands that were disabled because they made members diverge.",
            "The leader may disable all commands that have used the differing field since the last comparison.",
            "It normally disables nothing if only one member differs.",
            "A disabled command rejects retries too, and a disabled timer stays pending."
        })
@NullMarked
final class Enable extends Subcommand {

    @Override
    void run(Raftify cli) {
        JsonNode status = cli.memberForOutput().post("enable", Map.of());
        cli.print(
                status,
                () -> cli.out()
                        .println(
                                status.path("changed").asBoolean(true)
                                        ? "All commands are enabled. The other members follow within seconds."
                                        : "No command is disabled."));
    }
}
