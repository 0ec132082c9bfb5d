package io.raftify.cli;

import static io.raftify.cli.Raftify.text;

import java.util.Map;
import picocli.CommandLine.Command;
import tools.jackson.databind.JsonNode;

/** The {@code snapshot} subcommand. */
@Command(name = "snapshot", description = "Writes a snapshot of the state of the member that is asked.")
final class Snapshot extends Subcommand {

    @Override
    void run(Raftify cli) {
        JsonNode status = cli.memberForOutput().post("snapshot", Map.of());
        cli.print(
                status,
                () -> cli.out().println("A snapshot covers all entries up to " + text(status, "snapshotIndex") + "."));
    }
}
