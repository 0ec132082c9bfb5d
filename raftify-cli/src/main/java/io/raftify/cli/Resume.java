package io.raftify.cli;

import java.util.Map;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code resume} subcommand. */
@Command(
        name = "resume",
        description = {
            "Ends the pause with which a restored or recovered cluster begins, on all members.",
            "That cannot be undone, so first adopt the newer data of your database."
        })
@NullMarked
final class Resume extends Subcommand {

    @Option(
            names = "--force",
            description =
                    "Resumes although the receiver of a journal is ahead, has another history or cannot be reached.")
    private boolean force;

    @Override
    void run(Raftify cli) {
        resume(cli, force);
    }

    static void resume(Raftify cli, boolean force) {
        Retry.untilDone(
                cli,
                "resume",
                Map.of("confirm", force),
                (status, retried) -> cli.out()
                        .println(
                                status.path("changed").asBoolean(true) || retried
                                        ? "The cluster is resumed. Its members become ready, and overdue timers fire."
                                        : "The cluster is not paused."));
    }
}
