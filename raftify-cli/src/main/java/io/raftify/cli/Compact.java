package io.raftify.cli;

import static io.raftify.cli.Raftify.text;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** The {@code compact} subcommand. */
@Command(
        name = "compact",
        description = {
            "Returns unused disk space on every member, and erases removed data from their directories.",
            "Deletes the old log, so resolving an earlier command no longer returns its result.",
            "A member that is far behind then needs a snapshot."
        })
final class Compact extends Subcommand {

    @Option(
            names = "--index",
            paramLabel = "INDEX",
            description =
                    "Keeps waiting for the compaction that timed out with this index, instead of starting a new one.")
    private @Nullable Long index;

    @Override
    void run(Raftify cli) {
        if (index != null && index < 1) {
            throw new Failure(Failure.REFUSED, "--index must be at least 1, but is " + index + ".");
        }
        Retry.untilDone(
                cli,
                "compact",
                index == null ? Map.of() : Map.of("index", index),
                (report, retried) -> show(cli, report));
    }

    private static void show(Raftify cli, JsonNode report) {
        Table sizes = new Table("MEMBER", "BYTES BEFORE", "BYTES AFTER");
        for (JsonNode member : report.path("members")) {
            sizes.row(text(member, "nodeId"), text(member, "bytesBefore"), text(member, "bytesAfter"));
        }
        sizes.print(cli.out());
        cli.out().println("Data that was removed up to entry " + text(report, "index") + " is erased on every member.");
        for (JsonNode retained : report.path("retained")) {
            cli.out().println("Not erased: " + Terminal.singleLine(retained.asString()));
        }
    }
}
