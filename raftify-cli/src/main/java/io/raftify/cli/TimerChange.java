package io.raftify.cli;

import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import tools.jackson.databind.JsonNode;

/** The subcommands of {@code timers} that change rows. A request is never repeated, because it could hit a newer row of the key. */
abstract class TimerChange extends Subcommand {

    @Command(
            name = "retry",
            description = "Runs a failed effect or a dead letter again, or all dead letters of a task.")
    static final class RetryRows extends TimerChange {
        RetryRows() {
            super("retry", "Retried");
        }
    }

    @Command(
            name = "cancel",
            description = "Deletes a timer, an effect or a dead letter, or all dead letters of a task.")
    static final class CancelRows extends TimerChange {
        CancelRows() {
            super("cancel", "Cancelled");
        }
    }

    @ParentCommand
    private @Nullable Timers listing;

    @Option(names = "--task", required = true, paramLabel = "NAME", description = "The task.")
    private String task = "";

    @Mixin
    private TimerKey keyOptions = new TimerKey();

    @Option(names = "--all-dead", description = "All dead letters of the task, instead of one key.")
    private boolean allDead;

    private final String action;
    private final String pastTense;

    TimerChange(String action, String pastTense) {
        this.action = action;
        this.pastTense = pastTense;
    }

    @Override
    final void run(Raftify cli) {
        if (Objects.requireNonNull(listing, "set by picocli").hasOptions()) {
            throw new Failure(
                    CommandLine.ExitCode.USAGE,
                    "The options of the listing do not apply to '" + action + "'. Write its options after it.");
        }
        String key = keyOptions.value();
        if (allDead == (key != null)) {
            throw new Failure(
                    CommandLine.ExitCode.USAGE,
                    "Give either --key, or --all-dead to " + action + " all dead letters of the task.");
        }
        JsonNode answer = Timers.checkedEndpoint(cli, task, true)
                .post(action, key == null ? Map.of("task", task, "allDead", true) : Map.of("task", task, "key", key));
        long changed = answer.path("changed").asLong();
        String subject = key != null ? "the key" : changed + (changed == 1 ? " dead letter" : " dead letters");
        cli.print(answer, () -> cli.out().println(pastTense + " " + subject + " of the task '" + task + "'."));
    }
}
