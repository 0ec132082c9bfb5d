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

/** Dumps the newest snapshot of a backup archive or a data directory. */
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
