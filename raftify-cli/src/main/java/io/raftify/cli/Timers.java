package io.raftify.cli;

import static io.raftify.cli.Raftify.text;

import java.io.PrintWriter;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** The {@code timers} subcommand. */
@Command(
        name = "timers",
        description = "Lists pending timers and effects, earliest first. Ask the leader to see failed attempts.")
final class Timers extends Subcommand {

    private static final int MAX_LIMIT = 1_000;

    @Option(names = "--task", description = "Lists only this task.")
    private @Nullable String task;

    @Option(
            names = {"-n", "--limit"},
            defaultValue = "20",
            description = "How many to list, at most 1000. Default: ${DEFAULT-VALUE}")
    private int limit;

    @Override
    void run(Raftify cli) {
        if (limit < 0 || limit > MAX_LIMIT) {
            throw new Failure(
                    CommandLine.ExitCode.USAGE,
                    "--limit must be between 0 and " + MAX_LIMIT + ", but is " + limit + ".");
        }
        Member endpoint = cli.member().endpoint("rafttimers");
        JsonNode answer = endpoint.get("?limit=" + limit + filter(endpoint));
        cli.print(answer, () -> show(answer, cli.out()));
    }

    /** Checks the task here, because Spring Boot hides the reason for a rejected request by default. */
    private String filter(Member endpoint) {
        if (task == null) {
            return "";
        }
        List<String> known = endpoint.get("?limit=0").path("tasks").findValuesAsString("task");
        if (!known.contains(task)) {
            throw new Failure(Failure.REFUSED, "There is no task '" + task + "'. Known tasks: " + known);
        }
        return "&task=" + URLEncoder.encode(task, StandardCharsets.UTF_8);
    }

    private static void show(JsonNode answer, PrintWriter out) {
        if (answer.path("tasks").isEmpty()) {
            out.println("The application has no @ReplicatedTimer or @LeaderEffect.");
            return;
        }
        Table tasks = new Table("TASK", "KIND", "PENDING", "OVERDUE");
        for (JsonNode each : answer.path("tasks")) {
            tasks.row(
                    text(each, "task"),
                    text(each, "kind").toLowerCase(Locale.ROOT),
                    text(each, "pending"),
                    text(each, "overdueMillis") + " ms");
        }
        tasks.print(out);
        out.println();
        if (!answer.path("timers").isEmpty()) {
            Table rows = new Table("DUE", "TASK", "FAILURES", "KEY");
            for (JsonNode each : answer.path("timers")) {
                // Quoted as JSON: a key can be empty or contain line breaks.
                rows.row(
                        text(each, "due"),
                        text(each, "task"),
                        text(each, "failures"),
                        each.path("key").toString());
            }
            rows.print(out);
        }
        out.println("Listed " + answer.path("timers").size() + " of " + text(answer, "pending") + ". Cluster time: "
                + text(answer, "time"));
    }
}
