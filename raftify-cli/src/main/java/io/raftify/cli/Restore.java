package io.raftify.cli;

import io.raftify.engine.BackupArchive;
import io.raftify.internal.DataLayout;
import io.raftify.internal.FileAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code restore} subcommand. */
@Command(
        name = "restore",
        description = {
            "Verifies a backup and unpacks it as the data directory of one stopped member.",
            "Running unzip into an empty directory works too."
        })
final class Restore extends Subcommand {

    @Parameters(index = "0", paramLabel = "FILE", description = "Written by 'raftify backup'.")
    private Path file = Path.of("");

    @Parameters(index = "1", paramLabel = "DIR", description = "A new or empty directory.")
    private Path directory = Path.of("");

    @Override
    void run(Raftify cli) {
        if (!Files.isRegularFile(file)) {
            throw new Failure(
                    Failure.REFUSED,
                    "Not restored: " + file + " is not a file. Give the backup first, then the directory.");
        }
        if (Files.exists(directory.toAbsolutePath().normalize().resolveSibling(DataLayout.IDENTITY))) {
            throw new Failure(
                    Failure.REFUSED,
                    "Not restored: " + directory + " is inside a member's data directory. Choose another.");
        }
        try {
            long index = new BackupArchive(file).restore(directory);
            cli.out()
                    .println("Restored the state up to entry " + index + " in " + directory
                            + ". Restore no other member.");
        } catch (IOException failed) {
            throw new Failure(
                    Failure.REFUSED,
                    file + " was not restored in " + directory + ": " + FileAccess.explain(file, failed.toString()));
        }
        cli.out().println("Next: stop all old members, start this one, run 'raftify recover', and add empty members.");
        cli.out().flush();
    }
}
