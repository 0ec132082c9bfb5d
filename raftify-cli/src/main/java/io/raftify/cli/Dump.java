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
            "If files are damaged, prints every row that is certain, names the gaps and exits with 1.",
            "Corrects a single flipped bit in a member's snapshot or stored maps.",
            "Other damage usually costs the rows near it. In a backup of preview 3, it may cost all later rows."
        },
        footer = {
            "",
            "The \"type\" of a line is one of these:",
            "  snapshot  The log index of the snapshot, and the number of later commands.",
            "  field     A field with its value, or the number of its entries or elements.",
            "  entry     One item of a map. Stored maps come last, in key order.",
            "  element   One item of a collection.",
            "  object    A deeply nested object, to which another line refers by \"$ref\".",
            "  stream    A part of a bean's streamed state, with its offset and bytes.",
            "  timer     A pending timer, an effect or a dead letter (bean raftifyTimers).",
            "  schedule  A recurring task (bean raftifyTimers).",
            "  row       The raw bytes of an entry that cannot be decoded.",
            "  command   A command after the snapshot. A UUID argument is in Base64.",
            "  gap       A place where rows may be missing, and the cause.",
            "  end       The last line. It counts gaps and doubtful lines, and has warnings.",
            "",
            "A gap may lack the keys above \"after\", up to \"upTo\". Without one of them, it reaches that end of the map. An entry in that range is still correct.",
            "With \"file\":\"state\", any ordinary field may be missing. With \"file\":\"log\", no row is missing, but \"commandsAfter\" is null.",
            "The lines of --doubtful have types such as doubtful-entry.",
            "",
            "Values are printed like this:",
            "  Numbers have every digit, and a BigDecimal keeps its scale.",
            "  Enums, UUIDs, times, NaN and infinity are strings. A byte[] is Base64.",
            "  Optional, AtomicLong and other holders are their content, or null.",
            "  Records and classes are objects.",
            "  A sealed type has its subtype in \"$type\", and an enum constant in \"$value\".",
            "  A nested map in heap state is an array of {\"key\":...,\"value\":...}.",
            "  A map within a value of a StoredMap is an object, with the keys as text.",
            "",
            "In heap state, an object that occurs more than once has an \"$id\" at first, and is {\"$ref\":ID} elsewhere.",
            "Such a collection is first {\"$id\":ID,\"$value\":[...]}. If it is a replicated field, its field line has the \"$id\".",
            "A heap field of yours named $x is printed as $$$$x.",
            "A bean, constant or field with @Formerly may have its former name.",
            "Locks, buckets and metadata are fields of the beans of raftify-coordination.",
            "A backup is unpacked in java.io.tmpdir, which needs space for it.",
            "",
            "If you have neither a recent backup nor another member, get a member's rows back like this:",
            "  1. Stop the member, and copy its data directory to a sound disk.",
            "  2. Dump the copy with --commands, and read its gap lines.",
            "  3. Fill the gaps from an older backup, from other records, or from the",
            "     lines of --doubtful that you can check.",
            "  4. Start the application with an empty data directory, without clients.",
            "  5. Import the entry, element and field lines with commands of your own.",
            "  6. Schedule the timer lines again, and repeat the commands that you need.",
            "  7. Take a backup, and compare its dump with the first."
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

    @Option(
            names = "--commands",
            description = {
                "Also prints the commands that follow the snapshot in the log.",
                "Such a command may have thrown, been a retry, or never reached a majority."
            })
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
