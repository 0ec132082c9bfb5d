package io.raftify.cli;

import io.raftify.engine.BackupArchive;
import io.raftify.internal.BackupDirectories;
import io.raftify.storage.DurableFiles;
import io.raftify.storage.OwnerOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Downloads a backup. The file gets its name only when it is complete and synced. */
@Command(
        name = "backup",
        description = {
            "Saves the state of the cluster in a file, from which a new cluster can begin.",
            "The member first writes the backup to its java.io.tmpdir, which needs space for it.",
            "For more than a few gigabytes, raise --timeout and the idle timeout of any proxy."
        })
final class Backup implements Runnable {

    @ParentCommand
    private @Nullable Raftify parent;

    @Parameters(paramLabel = "FILE", description = "A zip file that does not exist yet.")
    private @Nullable Path target;

    @Option(
            names = "--stale",
            description = {
                "Saves what this member has applied, without needing a quorum.",
                "After a restart without a quorum, that is only its last snapshot. 'raftify recover' also keeps the later commands.",
                "A member can refuse that in the middle of a deployment. 'raftify recover' works even then."
            })
    private boolean stale;

    @Override
    public void run() {
        Raftify cli = Objects.requireNonNull(parent);
        Path file = Objects.requireNonNull(target);
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new Failure(Failure.REFUSED, file + " already exists. Choose another name.");
        }
        if (!Files.isDirectory(file.toAbsolutePath().resolveSibling("."))) {
            throw new Failure(Failure.REFUSED, "The directory of " + file + " does not exist. Create it first.");
        }
        try {
            long index = download(cli, file);
            JsonNode saved = JsonMapper.shared()
                    .createObjectNode()
                    .put("file", file.toString())
                    .put("index", index)
                    .put("stale", stale);
            cli.print(
                    saved,
                    () -> cli.out()
                            .println(
                                    stale
                                            ? file + " has this member's state up to entry " + index
                                                    + ". It may lack acknowledged commands."
                                            : file + " has everything that was acknowledged until now."));
        } catch (IOException failed) {
            throw new Failure(Failure.REFUSED, file + " could not be written: " + failed);
        }
    }

    private long download(Raftify cli, Path file) throws IOException {
        Path directory = file.toAbsolutePath().resolveSibling(".");
        Path partial = Files.createTempFile(directory, ".raftify-", ".partial", OwnerOnly.file(directory));
        partial.toFile().deleteOnExit(); // Covers Ctrl-C.
        try {
            cli.member().downloadBackup(stale, partial, cli.timeout());
            long index = new BackupArchive(partial, "The download").check();
            DurableFiles.sync(partial);
            Files.move(partial, file);
            BackupDirectories.sync(directory);
            return index;
        } finally {
            Files.deleteIfExists(partial);
        }
    }
}
