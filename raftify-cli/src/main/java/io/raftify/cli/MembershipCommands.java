package io.raftify.cli;

import static io.raftify.cli.Raftify.text;

import io.raftify.node.PeerAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** The subcommands that show and change the membership. */
final class MembershipCommands {

    private MembershipCommands() {}

    @Command(name = "status", description = "Shows the member that is asked, or a data directory.")
    static final class Status extends Subcommand {

        @Parameters(arity = "0..1", paramLabel = "DIR", description = "A data directory to show instead of a member.")
        private @Nullable Path directory;

        @Override
        void run(Raftify cli) {
            if (directory != null) {
                Describe.showMetadata(cli, directory);
                return;
            }
            JsonNode status = cli.memberForOutput().get("");
            cli.print(status, () -> {
                Table table = new Table(text(status, "nodeId"), role(status));
                table.row("cluster", text(status, "clusterName"));
                table.row("leader", text(status, "leaderId") + ", term " + text(status, "term"));
                table.row("applied", text(status, "appliedIndex") + " of " + text(status, "commitIndex"));
                table.row("snapshot", "up to " + text(status, "snapshotIndex"));
                table.row(
                        "storage",
                        text(status.path("storage"), "type") + ", " + text(status.path("storage"), "sizeBytes")
                                + " bytes of log");
                TableSizes.addToStatus(status.path("tables"), table);
                status.path("journals").forEach(journal -> table.row("journal", journal(journal)));
                if (status.path("storage").hasNonNull("full")) {
                    table.row("diskFull", text(status.path("storage"), "full"));
                }
                if (status.has("format")) {
                    table.row("format", format(status.path("format")));
                    keptChanges(status.path("format")).forEach(command -> table.row("keeps changes", command));
                }
                if (!status.path("deployment").path("builds").isEmpty()) {
                    table.row("build", build(status, text(status, "nodeId")));
                }
                addUnreachablePeers(status, table);
                status.path("warnings")
                        .properties()
                        .forEach(warning ->
                                table.row(warning.getKey(), warning.getValue().asString()));
                for (String trouble : new String[] {"failure", "parked", "snapshotFailure"}) {
                    // A diverged member parks for the reason that its warning gives.
                    if (!status.path(trouble).isNull()
                            && !status.path(trouble)
                                    .equals(status.path("warnings").path("diverged"))) {
                        table.row(trouble, text(status, trouble));
                    }
                }
                if (status.has("raftify")) {
                    table.row("version", VersionText.ofMember(status.path("raftify")));
                }
                table.print(cli.out());
            });
        }

        private static void addUnreachablePeers(JsonNode status, Table table) {
            int voters = role(status).equals("learner") ? 0 : 1;
            int reached = voters;
            for (JsonNode peer : status.path("peers")) {
                boolean connected = peer.path("connected").asBoolean();
                if (peer.path("voter").asBoolean()) {
                    voters++;
                    reached += connected ? 1 : 0;
                }
                if (!connected) {
                    table.row(
                            "unreachable",
                            text(peer, "nodeId") + " at " + text(peer, "address") + ": " + text(peer, "lastError"));
                }
            }
            if (reached <= voters / 2 && !status.hasNonNull("leaderId") && !status.hasNonNull("failure")) {
                table.row(
                        "no quorum",
                        reached + " of " + voters + " voters are connected. Start the others, or restore the network.");
            }
        }
    }

    @Command(name = "members", description = "Lists the members of the cluster.")
    static final class Members extends Subcommand {

        @Override
        void run(Raftify cli) {
            JsonNode status = cli.memberForOutput().get("");
            cli.print(status, () -> showMembers(cli, status));
        }
    }

    @Command(
            name = "add",
            description = {
                "Adds a member that runs with an empty data directory, and waits until it is filled.",
                "It votes only after it has caught up, so commands do not wait for it.",
                "Of two requests for one member, the later one wins.",
                "This command repeats its request, so stop it with Ctrl-C before you run 'remove'."
            })
    static final class Add extends Subcommand {

        @Parameters(index = "0", paramLabel = "MEMBER", description = "Its node id.")
        private String nodeId = "";

        @Parameters(index = "1", paramLabel = "HOST:PORT", description = "Where its raftify port is.")
        private String address = "";

        @Option(names = "--learner", description = "It gets everything, and does not vote.")
        private boolean learner;

        @Override
        void run(Raftify cli) {
            try {
                PeerAddress.parse(address);
            } catch (IllegalArgumentException malformed) {
                throw new Failure(
                        Failure.REFUSED,
                        "Nothing changed: '" + address + "' is not an address, because " + malformed.getMessage()
                                + ". Use HOST:PORT, with the Raft port of " + nodeId + ".");
            }
            change(cli, "add", Map.of("nodeId", nodeId, "address", address, "learner", learner));
        }
    }

    @Command(
            name = "promote",
            description = {"Lets a learner vote.", "Waits until it is at most about a second behind the leader."})
    static final class Promote extends Subcommand {

        @Parameters(index = "0", paramLabel = "MEMBER")
        private String nodeId = "";

        @Override
        void run(Raftify cli) {
            change(cli, "promote", Map.of("nodeId", nodeId));
        }
    }

    @Command(
            name = "demote",
            description = {
                "Makes a voter a learner.",
                "Waits until a majority of the remaining voters has caught up.",
                "The last member of an old build waits until a voter of the new build has the same state."
            })
    static final class Demote extends Subcommand {

        @Parameters(index = "0", paramLabel = "MEMBER")
        private String nodeId = "";

        @Override
        void run(Raftify cli) {
            change(cli, "demote", Map.of("nodeId", nodeId));
        }
    }

    @Command(
            name = "remove",
            description = {
                "Removes a member, whether it runs or not.",
                "Waits until a majority of the remaining voters has caught up.",
                "Is refused while too few of them are running.",
                "The last member of an old build waits until a voter of the new build has the same state.",
                "A graceful stop of that member waits for such a voter only for 5 s."
            })
    static final class Remove extends Subcommand {

        @Parameters(index = "0", paramLabel = "MEMBER")
        private String nodeId = "";

        @Override
        void run(Raftify cli) {
            change(cli, "remove", Map.of("nodeId", nodeId));
        }
    }

    @Command(name = "leave", description = "Removes the member that is asked.")
    static final class Leave extends Subcommand {

        @Override
        void run(Raftify cli) {
            change(cli, "remove", Map.of("nodeId", text(cli.member().get(""), "nodeId")));
        }
    }

    @Command(
            name = "transfer",
            description = {
                "Lets another member lead.",
                "Waits until that member is at most about a second behind the leader.",
                "Is refused if it is stopped, or if it runs a new build that does not decide yet."
            })
    static final class Transfer extends Subcommand {

        @Parameters(index = "0", paramLabel = "MEMBER")
        private String nodeId = "";

        @Override
        void run(Raftify cli) {
            change(cli, "transfer", Map.of("nodeId", nodeId));
        }
    }

    @Command(
            name = "upgrade",
            description = "Raises the cluster's format level. Releases without that level can then no longer run.")
    static final class Upgrade extends Subcommand {

        @Option(names = "--confirm", description = "Accepts the rollback of the listed commands without asking.")
        private boolean confirm;

        @Override
        void run(Raftify cli) {
            Retry.untilDone(
                    cli,
                    "upgrade",
                    reviewKeptChanges(cli) || confirm ? Map.of("confirm", true) : Map.of(),
                    (status, retried) -> cli.out()
                            .println(
                                    retried || status.path("changed").asBoolean(true)
                                            ? "The cluster is now at format "
                                                    + format(
                                                            cli.member().get("").path("format")) + "."
                                            : nothingChanged(status)));
        }

        /** Returns whether the operator has confirmed a list. The member checks the list again, so it refuses one that is new. */
        private boolean reviewKeptChanges(Raftify cli) {
            JsonNode format = cli.member().get("").path("format");
            List<String> commands = keptChanges(format);
            if (commands.isEmpty() || !format.path("upgradePending").asBoolean(false)) {
                return false;
            }
            cli.err()
                    .println(
                            "At format level 5, an exception undoes the changes of a command. These may rely on keeping them:");
            commands.forEach(command -> cli.err().println("  - " + command));
            cli.err().println("Declare each with atomic = false to keep its changes, or confirm the rollback.");
            cli.err().flush();
            if (!confirm
                    && !RecoveryCommands.typed(cli, "Type confirm to continue: ")
                            .equals("confirm")) {
                throw new Failure(Failure.REFUSED, "Not confirmed, so nothing changed. In a script, pass --confirm.");
            }
            return true;
        }
    }

    private static List<String> keptChanges(JsonNode format) {
        return format.path("keptChanges").valueStream().map(JsonNode::asString).toList();
    }

    /** The warnings have the cause of a problem. */
    private static String journal(JsonNode journal) {
        String backlog = journal.path("unsent").asLong(0) == 0
                ? "all entries are sent"
                : text(journal, "unsent") + " unsent entries, the oldest for "
                        + journal.path("oldestMillis").asLong(0) / 1_000 + " s";
        return text(journal, "name") + ": " + backlog + (journal.hasNonNull("problem") ? "; it has stopped" : "");
    }

    private static String format(JsonNode format) {
        String level = "level " + text(format, "level");
        if (!format.path("upgradePending").asBoolean(false)) {
            return level;
        }
        List<String> waitingFor =
                format.path("waitingFor").valueStream().map(JsonNode::asString).toList();
        return level + "; level " + text(format, "supported") + " is pending: run 'raftify upgrade'"
                + (waitingFor.isEmpty() ? "" : " once it is supported by " + String.join(", ", waitingFor));
    }

    private static String nothingChanged(JsonNode status) {
        return "Nothing changed: " + status.path("detail").asString("the cluster was already as requested.");
    }

    private static void change(Raftify cli, String action, Map<String, ?> arguments) {
        Retry.untilDone(cli, action, arguments, (status, retried) -> {
            String nodeId = String.valueOf(arguments.get("nodeId"));
            if (status.path("changed").asBoolean(true)) {
                cli.out().println(nodeId + " " + outcome(action));
            } else if (retried) {
                cli.out().println(nodeId + " " + outcomeOfRetry(action));
            } else {
                cli.out().println(nothingChanged(status));
            }
            // A removed member no longer hears of changes, its own removal included.
            if (!(action.equals("remove") && nodeId.equals(text(status, "nodeId")))) {
                showMembers(cli, status);
            }
        });
    }

    private static String outcome(String action) {
        return switch (action) {
            case "add" -> "was added.";
            case "promote" -> "is now a voter.";
            case "demote" -> "is now a learner.";
            case "remove" -> "was removed. Stop it and delete its data directory.";
            default -> "is now the leader.";
        };
    }

    /** The last request changed nothing, but an earlier one may have. */
    private static String outcomeOfRetry(String action) {
        return switch (action) {
            case "add" -> "is a member. If it was one before this command, check its address below.";
            case "remove" ->
                "is not a member. If it was one, stop it and delete its data directory; otherwise check the name.";
            default -> outcome(action);
        };
    }

    private static void showMembers(Raftify cli, JsonNode status) {
        Table table = new Table("MEMBER", "ROLE", "VOTES", "APPLIED", "BEHIND", "ADDRESS", "BUILD");
        String role = role(status);
        table.row(
                text(status, "nodeId"),
                role,
                role.equals("learner") || role.equals("removed") ? "no" : "yes",
                text(status, "appliedIndex"),
                "-",
                "asked at " + cli.at(),
                build(status, text(status, "nodeId")));
        for (JsonNode peer : status.path("peers")) {
            table.row(
                    text(peer, "nodeId"),
                    peer.path("connected").asBoolean() ? currentRole(peer, status) : "unreachable",
                    peer.path("voter").asBoolean() ? "yes" : "no",
                    text(peer, "appliedIndex"),
                    text(peer, "lag"),
                    text(peer, "address"),
                    build(status, text(peer, "nodeId")));
        }
        table.print(cli.out());
        if (status.path("deployment").hasNonNull("waitingFor")) {
            cli.out().println(text(status.path("deployment"), "waitingFor"));
        }
    }

    private static String build(JsonNode status, String member) {
        JsonNode deployment = status.path("deployment");
        JsonNode build = deployment.path("builds").path(member);
        if (build.isMissingNode()) {
            return "-";
        }
        if (deployment
                .path("standbys")
                .valueStream()
                .anyMatch(id -> id.asString().equals(member))) {
            return build.asString() + " (stands by)";
        }
        return build.asString()
                + (deployment.hasNonNull("waitingFor") && build.equals(deployment.path("deciding"))
                        ? " (decides)"
                        : "");
    }

    /** A peer reports its role once a second, so the asked member knows of a new leader sooner. */
    private static String currentRole(JsonNode peer, JsonNode status) {
        if (!status.hasNonNull("leaderId")) {
            return role(peer);
        }
        if (text(status, "leaderId").equals(text(peer, "nodeId"))) {
            return "leader";
        }
        return role(peer).equals("leader") ? "follower" : role(peer);
    }

    private static String role(JsonNode of) {
        return text(of, "role").toLowerCase(Locale.ROOT);
    }
}
