package io.raftify.cli;

import static io.raftify.cli.Raftify.members;
import static io.raftify.cli.Raftify.text;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.engine.MemberFiles;
import io.raftify.node.CommittedCommand;
import io.raftify.node.RaftException;
import io.raftify.node.UnsupportedEntryException;
import io.raftify.replication.wire.CommandEnvelope;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Looks into a data directory. */
@Command(
        name = "describe",
        description = "Shows what is in a data directory, whether or not a member uses it. Changes nothing there.")
final class Describe {

    private static final JsonMapper JSON = new JsonMapper();

    @ParentCommand
    private @Nullable Raftify parent;

    interface Look {
        @Nullable Object into(MemberFiles files) throws IOException;
    }

    private Raftify raftify() {
        return Objects.requireNonNull(parent, "given by picocli");
    }

    /** What was read, as JSON. */
    static JsonNode look(Path directory, Look look) {
        if (Files.notExists(directory)) {
            throw new Failure(Failure.NO_ANSWER, directory + " does not exist. Check the path.");
        }
        try {
            return JSON.valueToTree(look.into(new MemberFiles(directory)));
        } catch (RaftException | UnsupportedEntryException refused) {
            throw new Failure(Failure.REFUSED, String.valueOf(refused.getMessage())).unlessDenied(directory);
        } catch (NoSuchFileException missing) {
            throw new Failure(
                            Failure.NO_ANSWER,
                            directory + " is not a complete data directory: " + missing.getFile()
                                    + " is missing. Check the path against the member's raftify.data-dir.")
                    .unlessDenied(directory);
        } catch (IOException | UncheckedIOException unreadable) {
            throw new Failure(Failure.NO_ANSWER, directory + " cannot be read: " + unreadable).unlessDenied(directory);
        }
    }

    @Command(description = "Lists the newest entries of the log, without the arguments of commands.")
    void log(
            @Parameters(paramLabel = "DIR") Path directory,
            @Option(
                            names = {"-n", "--entries"},
                            defaultValue = "20",
                            description = "How many. Default: ${DEFAULT-VALUE}")
                    int entries,
            @Option(names = "--from", paramLabel = "INDEX", description = "Begins there, not with the newest.")
                    @Nullable Long from) {
        JsonNode log = look(directory, files -> files.log(from, entries, Describe::name));
        raftify().print(log, () -> Log.show(raftify(), log));
    }

    private static @Nullable String name(CommittedCommand command) {
        try {
            return CommandEnvelope.parseFrom(command.bytes()).getCommand();
        } catch (InvalidProtocolBufferException ofNoBean) {
            return null;
        }
    }

    @Command(description = "Shows whose directory it is, term and vote, members, and how far log and snapshot go.")
    void metadata(@Parameters(paramLabel = "DIR") Path directory) {
        showMetadata(raftify(), directory);
    }

    static void showMetadata(Raftify cli, Path directory) {
        JsonNode data = look(
                directory,
                files -> JSON.<ObjectNode>valueToTree(files.metadata())
                        .put("storageType", files.storageType())
                        .set("tables", TableSizes.read(files)));
        cli.print(data, () -> {
            Table table = new Table("member", text(data, "nodeId") + " of cluster " + text(data, "cluster"));
            table.row("storage", text(data, "storageType"));
            table.row("since", text(data, "created"));
            table.row("term", text(data, "term") + ", voted for " + text(data, "votedFor"));
            table.row("log", "entries " + text(data, "firstIndex") + " to " + text(data, "lastIndex"));
            table.row("members", members(data));
            table.row("snapshot", "up to " + text(data.path("snapshot"), "index"));
            TableSizes.addToDirectory(data.path("tables"), table);
            table.print(cli.out());
        });
    }

    @Command(description = "Shows what the newest snapshot covers.")
    void snapshot(@Parameters(paramLabel = "DIR") Path directory) {
        JsonNode snapshot = look(directory, files -> {
            MemberFiles.Snapshot newest = files.snapshot();
            files.tables(); // Fails if the tables of the snapshot are missing.
            return newest == null ? null : JSON.<ObjectNode>valueToTree(newest).set("tables", TableSizes.read(files));
        });
        raftify().print(snapshot, () -> {
            Table table = new Table("covers", "entries up to " + text(snapshot, "index"));
            table.row("term", text(snapshot, "term"));
            table.row("members", members(snapshot));
            table.row("bytes", text(snapshot, "bytes"));
            JsonNode tables = snapshot.path("tables");
            TableSizes.addToDirectory(tables, table);
            tables.path("names").forEach(name -> table.row("table", name.asString()));
            table.print(raftify().out());
        });
    }
}
