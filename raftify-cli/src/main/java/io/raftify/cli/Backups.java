package io.raftify.cli;

import static io.raftify.cli.Raftify.text;

import java.util.Map;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** The {@code backups} subcommand. */
@Command(
        name = "backups",
        description = {
            "Lists the scheduled backups by cluster, newest first.",
            "A backup holds every command that was answered before the time in its name."
        })
@NullMarked
final class Backups extends Subcommand {

    @Option(
            names = "--now",
            description = {
                "Has the leader write a backup now, waits until it is verified, and prints its name.",
                "That backup counts toward raftify.backup.keep too."
            })
    private boolean now;

    @Override
    void run(Raftify cli) {
        if (now) {
            Retry.untilDone(
                    cli, "backup", Map.of(), (written, retried) -> cli.out().println(text(written, "name")));
        } else {
            list(cli);
        }
    }

    private static void list(Raftify cli) {
        JsonNode answer = cli.memberForOutput().endpoint("raftbackups").get("");
        // The application's settings may rename or wrap the fields.
        JsonNode standard = answer.has("backups")
                ? answer
                : cli.member().endpoint("raftbackups").get("");
        if (standard.hasNonNull("error")) {
            throw new Failure(Failure.REFUSED, text(standard, "error"));
        }
        cli.print(answer, () -> show(cli, answer));
    }

    private static void show(Raftify cli, JsonNode answer) {
        if (answer.path("backups").isEmpty()) {
            cli.out().println("There are no backups in " + text(answer, "location") + " yet.");
            return;
        }
        Table table = new Table("NAME", "TIME", "BYTES", "CLUSTER", "NEWEST", "FROM");
        for (JsonNode backup : answer.path("backups")) {
            boolean own = backup.path("clusterId").equals(answer.path("clusterId"));
            table.row(
                    text(backup, "name"),
                    text(backup, "time"),
                    text(backup, "bytes"),
                    own ? "this" : "other",
                    backup.path("newest").asBoolean(false) ? "yes" : "-",
                    backup.hasNonNull("parentClusterId")
                            ? text(backup, "parentClusterId") + "@" + text(backup, "parentIndex")
                            : "-");
        }
        table.print(cli.out());
    }
}
