package io.raftify.cli;

import static io.raftify.cli.Raftify.text;

import io.raftify.engine.BackupArchive;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** The subcommands that find and repair damage. */
final class RecoveryCommands {

    private RecoveryCommands() {}

    @Command(
            name = "recover",
            description = {
                "Begins a new cluster of the member that is asked, alone, with all that it has.",
                "For the loss of a majority, and for a member that was started from a backup.",
                "If the recovered member was only cut off from a running majority, the old cluster keeps serving.",
                "Only in that case, undo the recovery: stop the member, and start it with an empty data directory.",
                "Its writes since the recovery are then gone."
            })
    static final class Recover extends Subcommand {

        @Option(names = "--keep", paramLabel = "MEMBER", description = "Its node id, if nobody is there to type it.")
        private @Nullable String keep;

        @Option(
                names = "--resume",
                description = "Also runs 'raftify resume'. Use it only if no other system has newer data.")
        private boolean resume;

        @Override
        void run(Raftify cli) {
            JsonNode status = cli.member().get("");
            String nodeId = text(status, "nodeId");
            requireKept(nodeId, keep);
            if (keep == null) {
                cli.out()
                        .println("Recovery would make " + nodeId
                                + " the only member, and discard what only the others have.");
                showLogs(cli, status);
                confirm(cli, nodeId);
            }
            cli.member().post("recover", Map.of("nodeId", nodeId));
            if (keep != null) {
                showLogs(cli, status);
            }
            cli.out()
                    .println(
                            "Empty the data directories of the former members before they start: a majority of them could resume the old cluster.");
            cli.out().println(nodeId + " leads a new cluster. Add members to it: raftify add");
            if (resume) {
                Resume.resume(cli, false);
            } else {
                cli.out().println("The cluster is paused. Bring its state up to date, and then run: raftify resume");
            }
            cli.out().flush();
        }
    }

    @Command(
            name = "verify",
            description = "Reads a data directory or a backup file, and says what is damaged and what to do.")
    static final class Verify extends Subcommand {

        @Parameters(index = "0", paramLabel = "DIR")
        private Path directory = Path.of("");

        @Override
        void run(Raftify cli) {
            JsonNode damage = Describe.look(directory, files -> {
                if (!Files.isRegularFile(directory)) {
                    return files.damage();
                }
                try {
                    new BackupArchive(directory).verify();
                    return List.of();
                } catch (BackupArchive.RejectedException damaged) {
                    return List.of(String.valueOf(damaged.getMessage()));
                }
            });
            cli.print(damage, () -> {
                damage.forEach(each -> cli.out().println(each.asString()));
                if (damage.isEmpty()) {
                    cli.out()
                            .println("All entries, the records beside them and the snapshot are as they were written.");
                }
            });
            if (!damage.isEmpty()) {
                exitWith(Failure.REFUSED);
            }
        }
    }

    @Command(
            name = "repair",
            description = {
                "Replaces the damaged or diverged data of the member that is asked with that of the others.",
                "An intact member is left as it is. All others must be running.",
                "The healthy ones must be a majority that includes the leader and agrees on the state.",
                "It does not help a parked member, or one that has stopped because of a setting or a failed write."
            })
    static final class Repair extends Subcommand {

        @Override
        void run(Raftify cli) {
            Retry.untilDone(
                    cli,
                    "repair",
                    Map.of(),
                    (status, retried) -> cli.out()
                            .println(
                                    status.path("changed").asBoolean(true)
                                            ? "Repaired. The old files are in repair/ in the member's data directory."
                                            : "The member's data is intact; there is nothing left to repair."));
        }
    }

    @Command(
            name = "trust",
            description = {
                "Makes the state of the member that is asked count, and repairs the diverged members from it.",
                "A last resort, which can change answers. First try the remedy that 'raftify status' names.",
                "A member that had stopped as diverged first copies its last snapshot and its log to repair/.",
                "It needs the disk space for that. The copy lacks later changes that were made outside commands.",
                "Members with the memory store cannot take part."
            })
    static final class Trust extends Subcommand {

        @Option(names = "--keep", paramLabel = "MEMBER", description = "Its node id, if nobody is there to type it.")
        private @Nullable String keep;

        @Override
        void run(Raftify cli) {
            JsonNode asked = cli.member().get("");
            String nodeId = text(asked, "nodeId");
            requireKept(nodeId, keep);
            if (keep == null) {
                showChoice(cli, asked);
                confirm(cli, nodeId);
            }
            Retry.untilDone(
                    cli,
                    "trust",
                    Map.of("nodeId", nodeId),
                    (status, retried) -> cli.out()
                            .println(
                                    status.path("changed").asBoolean(true) || retried
                                            ? "All members serve the state of " + nodeId
                                                    + ". Those that had diverged have their old files in repair/ in their data directories."
                                            : "No member has diverged; there is nothing left to repair."));
        }

        private static void showChoice(Raftify cli, JsonNode status) {
            String nodeId = text(status, "nodeId");
            cli.out()
                    .println(nodeId + ": "
                            + status.path("warnings").path("diverged").asString("has not diverged"));
            for (JsonNode peer : status.path("peers")) {
                cli.out().println(text(peer, "nodeId") + ": " + condition(peer));
            }
            cli.out()
                    .println("Every diverged member would take the state of " + nodeId
                            + ". Whatever only their own states hold would be discarded.");
        }

        private static String condition(JsonNode peer) {
            if (!peer.path("connected").asBoolean()) {
                return "is not reachable";
            }
            return peer.hasNonNull("parked") ? "does not serve" : "has not diverged";
        }
    }

    private static void requireKept(String nodeId, @Nullable String keep) {
        if (keep != null && !keep.equals(nodeId)) {
            throw new Failure(
                    Failure.REFUSED,
                    "Nothing changed: this member is " + nodeId + ", not " + keep + ". Point --at to " + keep + ".");
        }
    }

    private static void confirm(Raftify cli, String nodeId) {
        if (!typed(cli, "Type " + nodeId + " to go on: ").equals(nodeId)) {
            throw new Failure(
                    Failure.REFUSED, "Not confirmed, so nothing changed. In a script, pass --keep " + nodeId + ".");
        }
    }

    private static void showLogs(Raftify cli, JsonNode status) {
        String nodeId = text(status, "nodeId");
        cli.out().println(nodeId + " has " + text(status, "lastIndex") + " entries.");
        for (JsonNode peer : status.path("peers")) {
            cli.out()
                    .println(text(peer, "nodeId")
                            + (peer.hasNonNull("lastIndex")
                                    ? " last reported " + text(peer, "lastIndex") + " entries."
                                    : " has not reported since " + nodeId + " started."));
        }
    }

    static String typed(Raftify cli, String question) {
        cli.out().print(question);
        cli.out().flush();
        Scanner answers = new Scanner(System.in, Charset.defaultCharset());
        return answers.hasNextLine() ? answers.nextLine().strip() : "";
    }
}
