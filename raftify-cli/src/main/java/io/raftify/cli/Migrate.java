package io.raftify.cli;

import io.raftify.cli.legacy.LegacyDirectory;
import io.raftify.cli.migration.Migration;
import io.raftify.cli.migration.MigrationException;
import io.raftify.cli.migration.Progress;
import io.raftify.cli.migration.Source;
import io.raftify.node.RaftException;
import io.raftify.storage.MemberStoreProvider;
import io.raftify.storage.StoredType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import tools.jackson.databind.json.JsonMapper;

/** The {@code migrate} subcommand. */
@Command(
        name = "migrate",
        description = {
            "Converts a stopped member's data directory from preview 1, or to another store type.",
            "OLD is never modified. An interrupted run can be repeated.",
            "NEW has the snapshot, the log, the idempotency keys and the recorded outcomes.",
            "The commands of preview 1 replay by its rules.",
            "Run it as the member's user, on a machine with the same byte order. NEW needs about as much space as OLD."
        },
        footer = {
            "",
            "A custom StateMachine gets the commands of preview 1 with the time 0, and without a calling member.",
            "If its snapshot covers all of them, the member starts even without raftify.format.max-level=4.",
            "Its next command then raises the level. Level 4 changes nothing for such a state machine."
        })
final class Migrate implements Runnable {

    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(2);

    @ParentCommand
    private @Nullable Raftify parent;

    @Parameters(index = "0", paramLabel = "OLD", description = "The member's data directory.")
    private Path oldDirectory = Path.of("");

    @Parameters(index = "1", paramLabel = "NEW", description = "A new or empty directory.")
    private Path newDirectory = Path.of("");

    @Option(
            names = "--to",
            paramLabel = "TYPE",
            description = "The store type of NEW: file, lmdb or rocksdb. Default: ${DEFAULT-VALUE}")
    private String type = "file";

    @Option(
            names = "--custom-state-machine",
            description = "For preview 1: the application implements StateMachine instead of using replicated beans.")
    private boolean customStateMachine;

    @Override
    public void run() {
        Raftify raftify = Objects.requireNonNull(parent, "set by picocli");
        Map<String, MemberStoreProvider> providers = Migration.providers();
        MemberStoreProvider provider =
                providers.getOrDefault(type, providers.get(type.strip().toLowerCase(Locale.ROOT)));
        if (provider == null) {
            throw new Failure(
                    CommandLine.ExitCode.USAGE,
                    "Cannot migrate to '" + type + "'. Set --to to one of " + providers.keySet() + ".");
        }
        Migration.Result result;
        try {
            result = new Migration(provider, new Progress(raftify.err()::println, PROGRESS_INTERVAL))
                    .run(oldDirectory, this::open, newDirectory);
        } catch (MigrationException | RaftException rejected) {
            throw new Failure(Failure.REFUSED, "Not migrated. " + rejected.getMessage()).unlessDenied(oldDirectory);
        } catch (IOException | UncheckedIOException failed) {
            throw new Failure(
                            Failure.NO_ANSWER,
                            "Migration failed: " + failed + "\n" + oldDirectory
                                    + " is unchanged. Check permissions and disk space, then run the same command again.")
                    .unlessDenied(oldDirectory);
        }
        boolean legacy = StoredType.isLegacy(oldDirectory);
        if (legacy && !customStateMachine) {
            raftify.err()
                    .println(
                            "Below format level 5, commands that throw are not rolled back by default. To keep the rollback, set raftify.proposal.atomic=true on every member.");
        }
        raftify.print(new JsonMapper().valueToTree(result), () -> {
            raftify.out()
                    .println("Migrated member " + result.nodeId() + " of cluster " + result.cluster() + " from "
                            + (legacy ? "preview 1" : result.from()) + " to " + result.to() + ": "
                            + (result.snapshotIndex() == 0
                                    ? "no snapshot"
                                    : "a snapshot at index " + result.snapshotIndex())
                            + " and " + result.entries() + " log entries.");
            raftify.out()
                    .println("Set raftify.data-dir to " + newDirectory
                            + ", and remove raftify.storage.type or set it to " + result.to() + ".");
            if (legacy) {
                raftify.out()
                        .println("Check your commands for the changes of format level 4 (docs/old-data.md), and set"
                                + " raftify.format.max-level=4 on every member for the first start.");
            }
            raftify.out().println("Once the member has run there, never start it on " + oldDirectory + " again.");
        });
    }

    private Source open(Path dataDir) throws IOException {
        return StoredType.isLegacy(dataDir)
                ? LegacyDirectory.open(dataDir, customStateMachine)
                : Source.current(dataDir);
    }
}
