package io.raftify.cli;

import io.grpc.CallCredentials;
import io.grpc.ChannelCredentials;
import io.grpc.CompositeChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.TlsChannelCredentials;
import io.raftify.client.CallFailedException;
import io.raftify.client.CallFailedException.Fate;
import io.raftify.client.RaftClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Scanner;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete.GenerateCompletion;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** Shows and changes a cluster on the word of any of its members. */
@Command(
        name = "raftify",
        mixinStandardHelpOptions = true,
        version = "raftify 0.1.0",
        subcommands = {
            Backup.class,
            Describe.class,
            Migrate.class,
            CommandLine.HelpCommand.class,
            GenerateCompletion.class
        },
        description = {
            "Shows and changes a cluster through the actuator of any member.",
            "'describe', 'verify', 'migrate' and 'restore' work on files, and need no member."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:Done.",
            "1:Refused, and nothing was done; or something is damaged.",
            "2:The command line is wrong.",
            "3:Not all of it is done yet; the same again goes on.",
            "4:No answer, or no permission."
        })
public final class Raftify {

    private static final long PAUSE_MILLIS = 1_000;

    private static final Duration PATIENCE_WITH_CALLS = Duration.ofSeconds(30);

    private static final int ENTRIES_AT_ONCE = 1_000;

    private static final int LARGEST_RESULT = 256 << 20;

    @Spec
    private @Nullable CommandSpec spec;

    @Option(
            names = "--at",
            scope = ScopeType.INHERIT,
            paramLabel = "URL",
            defaultValue = "${env:RAFTIFY_AT:-http://localhost:8080}",
            description = "Where a member's actuator is. Default: ${DEFAULT-VALUE}")
    private URI at = URI.create("http://localhost:8080");

    @Option(
            names = "--user",
            scope = ScopeType.INHERIT,
            paramLabel = "NAME:PASSWORD",
            description = "For basic authentication. Better in the environment, as RAFTIFY_USER.")
    private @Nullable String user;

    @Option(
            names = "--token",
            scope = ScopeType.INHERIT,
            description = "For bearer authentication. Better in the environment, as RAFTIFY_TOKEN.")
    private @Nullable String token;

    @Option(
            names = "--ca",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "Certificates to trust instead of the machine's, as PEM.")
    private @Nullable Path authority;

    @Option(names = "--json", scope = ScopeType.INHERIT, description = "Prints JSON, for programs.")
    private boolean json;

    @Option(
            names = "--timeout",
            scope = ScopeType.INHERIT,
            paramLabel = "SECONDS",
            defaultValue = "600",
            description = "How long to go on with a change, or to wait for data of a backup. Default: ${DEFAULT-VALUE}")
    private long timeout = 600;

    private Raftify() {}

    public static void main(String[] arguments) {
        // What reads data directories can log, and nothing here takes that.
        System.setProperty("slf4j.internal.verbosity", "ERROR");
        System.exit(commandLine().execute(arguments));
    }

    static CommandLine commandLine() {
        CommandLine line = new CommandLine(new Raftify());
        line.setExecutionExceptionHandler((thrown, command, parsed) -> {
            if (!(thrown instanceof Failure failure)) {
                throw thrown;
            }
            command.getErr().println(failure.getMessage());
            command.getErr().flush();
            return failure.exitCode();
        });
        return line;
    }

    Duration timeout() {
        return Duration.ofSeconds(timeout);
    }

    Member member() {
        return new Member(at, authorization(), authority);
    }

    private @Nullable String authorization() {
        String bearer = token != null ? token : System.getenv("RAFTIFY_TOKEN");
        String basic = user != null ? user : System.getenv("RAFTIFY_USER");
        return bearer != null
                ? "Bearer " + bearer
                : basic != null
                        ? "Basic " + Base64.getEncoder().encodeToString(basic.getBytes(StandardCharsets.UTF_8))
                        : null;
    }

    private CommandLine line() {
        return Objects.requireNonNull(spec, "given by picocli").commandLine();
    }

    PrintWriter out() {
        return line().getOut();
    }

    PrintWriter err() {
        return line().getErr();
    }

    void print(JsonNode answer, Runnable text) {
        if (json) {
            out().println(answer.toPrettyString());
        } else {
            text.run();
        }
        out().flush();
    }

    static String text(JsonNode of, String field) {
        return of.hasNonNull(field) ? of.path(field).asString() : "-";
    }

    /** Who belongs to the cluster, by what is on a disk. */
    static String members(JsonNode of) {
        List<String> names = new ArrayList<>();
        of.path("members").path("voters").forEach(voter -> names.add(voter.asString()));
        of.path("members").path("learners").forEach(learner -> names.add(learner.asString() + " (learner)"));
        return String.join(", ", names);
    }

    private static String role(JsonNode of) {
        return text(of, "role").toLowerCase(Locale.ROOT);
    }

    @Command(description = "Shows the member that is asked.")
    void status() {
        JsonNode status = member().get("");
        print(status, () -> {
            Table table = new Table(text(status, "nodeId"), role(status));
            table.row("cluster", text(status, "clusterName"));
            table.row("leader", text(status, "leaderId") + ", term " + text(status, "term"));
            table.row("applied", text(status, "appliedIndex") + " of " + text(status, "commitIndex"));
            table.row("snapshot", "up to " + text(status, "snapshotIndex"));
            table.row(
                    "storage",
                    text(status.path("storage"), "type") + ", " + text(status.path("storage"), "sizeBytes") + " bytes");
            for (String trouble : new String[] {"failure", "parked", "snapshotFailure"}) {
                if (!status.path(trouble).isNull()) {
                    table.row(trouble, text(status, trouble));
                }
            }
            table.print(out());
        });
    }

    @Command(description = "Lists the members of the cluster.")
    void members() {
        JsonNode status = member().get("");
        print(status, () -> showMembers(status));
    }

    private void showMembers(JsonNode status) {
        Table table = new Table("MEMBER", "ROLE", "VOTES", "APPLIED", "BEHIND", "ADDRESS");
        String role = role(status);
        table.row(
                text(status, "nodeId"),
                role,
                role.equals("learner") || role.equals("removed") ? "no" : "yes",
                text(status, "appliedIndex"),
                "-",
                "asked at " + at);
        for (JsonNode peer : status.path("peers")) {
            table.row(
                    text(peer, "nodeId"),
                    peer.path("connected").asBoolean() ? currentRole(peer, status) : "unreachable",
                    peer.path("voter").asBoolean() ? "yes" : "no",
                    text(peer, "appliedIndex"),
                    text(peer, "lag"),
                    text(peer, "address"));
        }
        table.print(out());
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

    @Command(description = "Adds a member that runs with an empty data directory, and waits until it is filled.")
    void add(
            @Parameters(paramLabel = "MEMBER", description = "Its node id.") String nodeId,
            @Parameters(paramLabel = "HOST:PORT", description = "Where its raftify port is.") String address,
            @Option(names = "--learner", description = "It gets everything, and does not vote.") boolean learner) {
        change("add", Map.of("nodeId", nodeId, "address", address, "learner", learner));
    }

    @Command(description = "Lets a learner vote.")
    void promote(@Parameters(paramLabel = "MEMBER") String nodeId) {
        change("promote", Map.of("nodeId", nodeId));
    }

    @Command(description = "Makes a voter a learner.")
    void demote(@Parameters(paramLabel = "MEMBER") String nodeId) {
        change("demote", Map.of("nodeId", nodeId));
    }

    @Command(description = "Removes a member, whether it runs or not.")
    void remove(@Parameters(paramLabel = "MEMBER") String nodeId) {
        change("remove", Map.of("nodeId", nodeId));
    }

    @Command(description = "Removes the member that is asked.")
    void leave() {
        change("remove", Map.of("nodeId", text(member().get(""), "nodeId")));
    }

    @Command(description = "Lets another member lead.")
    void transfer(@Parameters(paramLabel = "MEMBER") String nodeId) {
        change("transfer", Map.of("nodeId", nodeId));
    }

    @Command(description = "Writes a snapshot of the state of the member that is asked.")
    void snapshot() {
        JsonNode status = member().post("snapshot", Map.of());
        print(
                status,
                () -> out().println("A snapshot covers all entries up to " + text(status, "snapshotIndex") + "."));
    }

    @Command(description = "Verifies a backup and unpacks it as the data directory of one stopped member.")
    void restore(
            @Parameters(paramLabel = "FILE", description = "Written by 'raftify backup'.") Path file,
            @Parameters(paramLabel = "DIR", description = "A new or empty directory.") Path directory) {
        try {
            long index = new BackupArchive(file).restore(directory);
            out().println("Restored the state up to entry " + index + " in " + directory
                    + ". Restore no other member.");
        } catch (IOException failed) {
            throw new Failure(Failure.REFUSED, file + " was not restored in " + directory + ": " + failed);
        }
        out().println("Next: stop all old members, start this one, run 'raftify recover', and add empty members.");
        out().flush();
    }

    @Command(
            description = {
                "Begins a new cluster of the member that is asked, alone, with all that it has.",
                "For the loss of a majority, and for a member that was started from a backup."
            })
    void recover(
            @Option(
                            names = "--keep",
                            paramLabel = "MEMBER",
                            description = "Its node id, if nobody is there to type it.")
                    @Nullable String keep) {
        JsonNode status = member().get("");
        String nodeId = text(status, "nodeId");
        out().println(nodeId + " has " + text(status, "lastIndex")
                + " entries, and begins a new cluster with them, alone.");
        for (JsonNode peer : status.path("peers")) {
            out().println(text(peer, "nodeId")
                    + (peer.path("lastIndex").isNull()
                            ? " was not heard of since " + nodeId + " started"
                            : " had " + text(peer, "lastIndex") + " entries when it was last heard")
                    + "; what only it had is lost.");
        }
        out().println("They are refused when they come back, and join with empty data directories.");
        member().post("recover", Map.of("nodeId", keep != null ? keep : typed("Type " + nodeId + " to go on: ")));
        out().println(nodeId + " leads a new cluster. Add members to it: raftify add");
        out().flush();
    }

    private String typed(String question) {
        out().print(question);
        out().flush();
        Scanner answers = new Scanner(System.in, Charset.defaultCharset());
        return answers.hasNextLine() ? answers.nextLine().strip() : "";
    }

    @Command(description = "Reads a data directory or a backup file, and says what is damaged and what to do.")
    int verify(@Parameters(paramLabel = "DIR") Path directory) {
        JsonNode damage = Describe.look(directory, files -> {
            if (!Files.isRegularFile(directory)) {
                return files.damage();
            }
            try {
                new BackupArchive(directory).verify();
                return List.of();
            } catch (Failure damaged) {
                return List.of(String.valueOf(damaged.getMessage()));
            }
        });
        print(damage, () -> {
            damage.forEach(each -> out().println(each.asString()));
            if (damage.isEmpty()) {
                out().println("All entries, the records beside them and the snapshot are as they were written.");
            }
        });
        return damage.isEmpty() ? CommandLine.ExitCode.OK : Failure.REFUSED;
    }

    @Command(description = "Replaces the damaged or diverged data of the member that is asked with that of the others.")
    void repair() {
        untilDone(
                "repair",
                Map.of(),
                (status, retried) -> out().println(
                                status.path("changed").asBoolean(true)
                                        ? "Repaired. The old files are in repair/ in the member's data directory."
                                        : "The member's data is intact; there is nothing left to repair."));
    }

    private void change(String action, Map<String, ?> arguments) {
        untilDone(action, arguments, (status, retried) -> {
            // After a retry, the earlier request may have made the change.
            if (!retried && !status.path("changed").asBoolean(true)) {
                out().println("Nothing changed: the cluster was already as requested.");
            }
            showMembers(status);
        });
    }

    /** Goes on until it is done: one request of a member that is being filled can take longer than a proxy waits. */
    private void untilDone(String action, Map<String, ?> arguments, BiConsumer<JsonNode, Boolean> show) {
        long deadline = System.nanoTime() + Duration.ofSeconds(timeout).toNanos();
        String told = "";
        while (true) {
            try {
                JsonNode status = member().post(action, new TreeMap<>(arguments));
                boolean retried = !told.isEmpty();
                print(status, () -> show.accept(status, retried));
                return;
            } catch (Failure notYet) {
                if (notYet.exitCode() != Failure.NOT_YET || System.nanoTime() - deadline > 0) {
                    throw notYet;
                }
                String reason = String.valueOf(notYet.getMessage());
                if (!reason.equals(told)) {
                    told = reason;
                    err().println(reason);
                    err().flush();
                }
                pause();
            }
        }
    }

    private static void pause() {
        try {
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new Failure(Failure.NOT_YET, "Interrupted");
        }
    }

    @Command(description = "Calls a command of an application's bean, over gRPC, and prints what it returned as JSON.")
    void call(
            @Parameters(paramLabel = "NAME", description = "Of the command; of a query, bean.method.") String name,
            @Parameters(paramLabel = "ARGUMENTS", defaultValue = "[]", description = "As a JSON array.")
                    String arguments,
            @Option(names = "--query", description = "Calls a query instead.") boolean query,
            @Option(names = "--key", description = "Calls with the same key are one call. Default: a new one") @Nullable String key,
            @Option(
                            names = "--service",
                            paramLabel = "URL",
                            defaultValue = "${env:RAFTIFY_SERVICE:-http://localhost:9090}",
                            description = "Where a member's gRPC server is; https for TLS. Default: ${DEFAULT-VALUE}")
                    URI service) {
        String used = key != null ? key : UUID.randomUUID().toString();
        try (RaftClient beans = new RaftClient(
                List.of(service.getAuthority()),
                credentials(service),
                PATIENCE_WITH_CALLS,
                channel -> channel.maxInboundMessageSize(LARGEST_RESULT))) {
            out().println(query ? beans.query(name, arguments) : beans.call(name, arguments, used));
            out().flush();
        } catch (CallFailedException failed) {
            Status.Code code = Status.fromThrowable(failed).getCode();
            boolean denied = code == Status.Code.UNAUTHENTICATED || code == Status.Code.PERMISSION_DENIED;
            if (code == Status.Code.DATA_LOSS || (denied && failed.fate() == Fate.NOT_DONE)) {
                throw new Failure(Failure.NO_ANSWER, String.valueOf(failed.getMessage()));
            }
            throw failed.fate() == Fate.UNKNOWN && !query
                    ? new Failure(
                            Failure.NOT_YET,
                            failed.getMessage() + "\nWhether it was done is not known. To find out: --key " + used)
                    : new Failure(Failure.REFUSED, String.valueOf(failed.getMessage()));
        }
    }

    private ChannelCredentials credentials(URI service) {
        TlsChannelCredentials.Builder tls = TlsChannelCredentials.newBuilder();
        if (authority != null) {
            try {
                tls.trustManager(authority.toFile());
            } catch (IOException unreadable) {
                throw new Failure(
                        Failure.NO_ANSWER, "The certificates in " + authority + " cannot be used: " + unreadable);
            }
        }
        ChannelCredentials channel =
                "https".equals(service.getScheme()) ? tls.build() : InsecureChannelCredentials.create();
        String authorization = authorization();
        return authorization == null
                ? channel
                : CompositeChannelCredentials.create(channel, new CallCredentials() {
                    @Override
                    public void applyRequestMetadata(RequestInfo call, Executor executor, MetadataApplier headers) {
                        Metadata sent = new Metadata();
                        sent.put(Metadata.Key.of("Authorization", Metadata.ASCII_STRING_MARSHALLER), authorization);
                        headers.apply(sent);
                    }
                });
    }

    @Command(description = "Lists the newest commands in the log of the member that is asked, without their arguments.")
    void log(
            @Option(
                            names = {"-n", "--entries"},
                            defaultValue = "20",
                            description = "How many entries to look at. Default: ${DEFAULT-VALUE}")
                    int entries,
            @Option(names = "--follow", description = "Goes on with those that come.") boolean follow) {
        long next = member().get("").path("appliedIndex").asLong() - entries + 1;
        for (int most = entries; ; most = ENTRIES_AT_ONCE) {
            JsonNode log = member().get("/log?from=" + Math.max(1, next) + "&entries=" + most);
            if (!log.isEmpty()) {
                next = log.path(log.size() - 1).path("index").asLong() + 1;
                print(log, () -> showLog(log));
            }
            if (!follow) {
                return;
            }
            pause();
        }
    }

    void showLog(JsonNode log) {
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
        table.print(out());
    }
}
