package io.raftify.cli.dump;

import io.raftify.cli.migration.MemberLock;
import io.raftify.cli.migration.MigrationException;
import io.raftify.internal.DataLayout;
import io.raftify.node.NodeStartException;
import io.raftify.storage.StoredType;
import io.raftify.storage.lmdb.LmdbBlockPages;
import io.raftify.storage.table.TableSalvage;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Dumps the newest snapshot of a backup archive or a data directory.
 *
 * <p>Damage has these effects:
 *
 * <ul>
 *   <li>A single flipped bit in a member's snapshot or table file costs nothing, because the dump corrects it.
 *   <li>A garbled or zeroed page of the table file costs the rows on that page.
 *   <li>An outdated page of that file, because the disk has lost a write, can cost all stored maps and timers.
 *   <li>Other damage to a member's snapshot can cost the ordinary fields, the timers, and some or all entries of the stored maps.
 *   <li>Damage to the log, even of a single bit, costs no rows, but can cost all {@code command} lines.
 *   <li>Damage at one place in a backup usually costs the rows in about 128 KiB, or all ordinary fields if the damage is among them.
 * </ul>
 *
 * <p>A snapshot or a backup contains a file named {@code tables}, whose first bytes say which rows belong to which map. Damage to those
 * bytes can cost whole maps and all timers. The {@code gap} line of such a map has neither {@code after} nor {@code upTo}.
 */
public final class StateDump {

    private StateDump() {}

    /**
     * Changes nothing in the source, and keeps members out of a directory until it returns.
     *
     * @throws DumpException if nothing was printed
     * @throws OutputException if the output cannot be written
     */
    public static void run(Path path, Report report) throws IOException {
        if (!Files.isDirectory(path)) {
            try (Source source = Archive.open(path, report)) {
                print(source, report);
            }
            return;
        }
        requireDataDirectory(path);
        try (Closeable unusedLock = lock(path);
                Source source = Source.of(path)) {
            if (Files.exists(path.resolve(DataLayout.DIVERGED).resolve(DataLayout.DIVERGENCE_NOTE))) {
                report.warn(
                        "This member's state has diverged from that of the others. Prefer a dump of another member.");
            }
            print(source, report);
        }
    }

    private static void requireDataDirectory(Path path) {
        if (Stream.of(DataLayout.IDENTITY, DataLayout.SNAPSHOTS)
                .allMatch(name -> Files.notExists(path.resolve(name)))) {
            throw new DumpException(
                    "Not dumped: " + path + " is not a data directory. Check the path against raftify.data-dir.");
        }
        try {
            var unusedType = StoredType.of(path);
        } catch (NodeStartException needsMigration) {
            throw new DumpException(String.valueOf(needsMigration.getMessage()));
        }
    }

    private static Closeable lock(Path dataDir) throws IOException {
        try {
            return MemberLock.forReading(dataDir);
        } catch (MigrationException inUse) {
            throw new DumpException(
                    "Not dumped: " + dataDir
                            + " is in use by a running member or a migration. Stop it, or dump a backup from 'raftify backup'.");
        }
    }

    private static void print(Source source, Report report) throws IOException {
        LogTail log = new LogTail(source);
        if (source.index() == 0) {
            report.warn("The member has no snapshot yet, so all of its state is in the log.");
            printHead(source, null, log, report);
        } else {
            printSnapshot(source, log, report);
        }
        if (report.selection().commands()) {
            log.print(report);
        }
        report.end(source.index());
    }

    private static void printHead(Source source, @Nullable Integer formatLevel, LogTail log, Report report) {
        report.print(new Line("snapshot")
                .with("index", source.index())
                .with("formatLevel", formatLevel)
                .with("commandsAfter", log.commands()));
        log.warn(report);
    }

    private static void printSnapshot(Source source, LogTail log, Report report) throws IOException {
        StateFile state = new StateFile(source.state());
        try (ImageDump image = new ImageDump(state, report);
                TableSalvage salvage =
                        new TableSalvage(source.tables(), state.checksum(), source.dataDir(), LmdbBlockPages::new)) {
            if (state.isCertain()) {
                report.selection()
                        .requireMatches(image.sections().stream().map(Owner::of).toList());
            }
            printHead(source, state.formatLevel(), log, report);
            if (state.checksum().isEmpty()) {
                report.warn("The snapshot's state file is damaged.");
            }
            TableDump tables = new TableDump(salvage, report);
            image.print(tables.owners());
            // Only an intact image tells whether a table file is missing.
            if (source.hasTables() || state.isImage() || !state.isCertain()) {
                tables.print(state, image);
            }
            if (source.hasTables()) {
                salvage.findings().forEach(report::warn);
            }
        }
    }
}
