package io.raftify.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** The {@code reserve} subcommand. */
@Command(
        name = "reserve",
        description = {
            "Lets commands that delete data run although the disks are full, in the whole cluster.",
            "Expired idempotency keys, rate-limit buckets, metadata and finished effects are deleted meanwhile too.",
            "To allow only that, name no command.",
            "'raftify keys' can then shorten the retention of keys.",
            "'raftify timers cancel' can then delete dead letters.",
            "Space that a deletion frees inside the table file counts only for up to half of the reserve.",
            "If a member stays full, free the other half outside its data directory."
        })
@NullMarked
final class Reserve extends Subcommand {

    @Parameters(paramLabel = "COMMAND", description = "Commands and timers that may use the space that is kept free.")
    private List<String> commands = new ArrayList<>();

    @ArgGroup
    private End end = new End();

    private static final class End {

        @Option(names = "--for", paramLabel = "DURATION", description = "How long, such as 30m. Default: 1h.")
        private @Nullable String duration;

        @Option(names = "--close", description = "Closes the reserve.")
        private boolean close;
    }

    @Override
    void run(Raftify cli) {
        String duration = end.close ? "0s" : end.duration != null ? end.duration : "1h";
        JsonNode status = cli.memberForOutput()
                .post("reserve", Map.of("commands", String.join(",", commands), "duration", duration));
        String chosen = commands.isEmpty() ? "" : String.join(", ", commands) + " and ";
        cli.print(
                status,
                () -> cli.out()
                        .println(
                                duration.matches("0+[a-z]+")
                                        ? "The disk reserve is closed."
                                        : "For " + duration + ", the disk reserve is open for " + chosen
                                                + "the library's cleanup."));
    }
}
