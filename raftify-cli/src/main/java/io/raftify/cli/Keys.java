package io.raftify.cli;

import static io.raftify.cli.Raftify.text;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** The {@code keys} subcommand. */
@Command(name = "keys", description = "Shows or changes how the cluster retains idempotency keys.")
@NullMarked
final class Keys extends Subcommand {

    private final Map<String, String> changes = new TreeMap<>();

    @Option(names = "--retention", paramLabel = "DURATION", description = "The age at which keys expire, such as 2d.")
    void retention(String value) {
        changes.put("retention", value);
    }

    @Option(
            names = "--minimum",
            paramLabel = "DURATION",
            description = "Younger keys are never evicted; new ones are rejected instead. For example 30m.")
    void minimum(String value) {
        changes.put("minimum", value);
    }

    @Option(
            names = "--budget",
            paramLabel = "SIZE",
            description = "Space for keys and results on each member, such as 10GB.")
    void budget(String value) {
        changes.put("budget", value);
    }

    @Override
    void run(Raftify cli) {
        Member endpoint = cli.memberForOutput().endpoint("raftkeys");
        JsonNode keys = changes.isEmpty() ? endpoint.get("") : endpoint.post("policy", changes);
        cli.print(keys, () -> show(cli, keys));
    }

    private static void show(Raftify cli, JsonNode keys) {
        Table table = new Table("Keys", text(keys, "keys") + " of " + text(keys, "capacity"));
        table.row("Oldest", duration(keys, "oldestAge"));
        if (keys.has("retention")) {
            table.row("Retention", duration(keys, "retention"));
            table.row("Minimum", duration(keys, "minimum"));
            table.row("Budget", size(keys.path("budgetBytes").asLong()));
        } else {
            table.row("Retention", "24h, fixed at format level 1");
        }
        table.row("Results", text(keys, "resultBytes") + " bytes");
        table.row("Evicted early", text(keys, "evictedEarly"));
        table.row("Rejected calls", text(keys, "rejectedCalls"));
        table.row("Dropped results", text(keys, "droppedResults"));
        table.print(cli.out());
    }

    /** In the largest unit that is exact, so that it can be passed to {@code --budget}. */
    private static String size(long bytes) {
        int power = Math.min(3, Long.numberOfTrailingZeros(bytes) / 10);
        return (bytes >> (10 * power)) + List.of("B", "KB", "MB", "GB").get(power);
    }

    private static String duration(JsonNode keys, String field) {
        return text(keys, field).replace("PT", "").toLowerCase(Locale.ROOT);
    }
}
