package io.raftify.cli;

import io.raftify.cli.dump.DumpException;
import io.raftify.cli.dump.OutputException;
import io.raftify.cli.dump.Report;
import io.raftify.cli.dump.Selection;
import io.raftify.cli.dump.StateDump;
import io.raftify.internal.FileAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code dump} subcommand. */
@Command(
        name = "dump",
        description = {
            "Prints the state in a backup or a stopped member's data directory as JSON lines.",
            "If files are damaged, prints every row that is certain, names the gaps and exits with 1."
        })
final class Dump extends Subcommand {

    @Parameters(paramLabel = "FILE|DIR", description = "A backup or a data directory. It is not changed.")
    private Path source = Path.of("");

    @Option(names = "--bean", paramLabel = "NAME", description = "Prints only this bean. May be repeated.")
    private List<String> beans = new ArrayList<>();

    @Option(
            names = "--field",
            paramLabel = "NAME",
            description = "Prints only this field, given as FIELD or BEAN.FIELD. May be repeated.")
    private List<String> fields = new ArrayList<>();

    @Option(names = "--commands", description = "Also prints the commands that follow the snapshot in the log.")
    private boolean commands;

    @Option(names = "--doubtful", description = "Also prints the rows in gaps, which may be outdated or wrong.")
    private boolean doubtful;

    @Override
    void run(Raftify cli) {
        if (Files.notExists(source)) {
            throw new Failure(Failure.NO_ANSWER, source + " does not exist. Check the path.");
        }
        Report report = new Report(cli.data(), cli.err()::println, new Selection(beans, fields, doubtful, commands));
        try {
            StateDump.run(source, report);
        } catch (DumpException rejected) {
            throw new Failure(Failure.REFUSED, String.valueOf(rejected.getMessage())).unlessDenied(source);
        } catch (OutputException failed) {
            if (!failed.isClosedPipe()) {
                throw new Failure(
                        Failure.NO_ANSWER,
                        "The dump is incomplete: its output cannot be written (" + failed.getMessage()
                                + "). Check the target's free space.");
            }
        } catch (IOException failed) {
            throw new Failure(
                            Failure.NO_ANSWER,
                            "The dump of " + source + " is incomplete: " + failed
                                    + ". Check the permissions, and the free space in "
                                    + System.getProperty("java.io.tmpdir")
                                    + ". If the disk is failing, dump a copy.")
                    .unlessDenied(source);
        }
        String denied = FileAccess.deniedToReader(source);
        if (denied != null) {
            cli.err().println(denied);
        }
        if (report.hasGaps()) {
            exitWith(Failure.REFUSED);
        }
    }
}
