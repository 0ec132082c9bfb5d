package io.raftify.cli;

import static io.raftify.cli.Raftify.members;
import static io.raftify.cli.Raftify.text;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** The {@code log} subcommand. */
@Command(
        name = "log",
        description = "Lists the newest commands in the log of the member that is asked, without their arguments.")
final class Log extends Subcommand {

    private static final int ENTRIES_AT_ONCE = 1_000;

    @Option(
            names = {"-n", "--entries"},
            defaultValue = "20",
            description = "How many commands to list at most. Default: ${DEFAULT-VALUE}")
    private int entries;

    @Option(names = "--follow", description = "Keeps running, and prints each new command.")
    private boolean follow;

    @Override
    void run(Raftify cli) {
        long next = cli.member().get("").path("appliedIndex").asLong() - entries + 1;
        String range = "entries=" + entries;
        while (true) {
            JsonNode log = read(cli, "/log?" + range);
            if (!log.isEmpty()) {
                next = log.path(log.size() - 1).path("index").asLong() + 1;
                cli.print(log, () -> show(cli, log));
            }
            if (!follow) {
                return;
            }
            range = "from=" + Math.max(1, next) + "&entries=" + ENTRIES_AT_ONCE;
            Retry.pause();
        }
    }

    /** Falls back on standard JSON if the application's settings hide the indexes of the entries. */
    private JsonNode read(Raftify cli, String view) {
        JsonNode log = cli.memberForOutput().get(view);
        boolean unwrappedEntry = !follow && log.has("index");
        return log.isEmpty() || log.path(0).has("index") || unwrappedEntry
                ? log
                : cli.member().get(view);
    }

    static void show(Raftify cli, JsonNode log) {
        Table table = new Table("INDEX", "TERM", "TIME", "CALLED ON", "BYTES", "COMMAND");
        for (JsonNode entry : log) {
            table.row(
                    text(entry, "index"),
                    text(entry, "term"),
                    text(entry, "time"),
                    text(entry, "proposer"),
                    text(entry, "bytes"),
                    entry.path("members").isObject() ? "members: " + members(entry) : text(entry, "call"));
        }
        table.print(cli.out());
    }
}
