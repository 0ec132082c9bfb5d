package io.raftify.storage.table;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** All rows of a snapshot, for a peer, a backup or a replay. They stay readable while later checkpoints are merged. */
final class Export implements Closeable {

    private final RowReader file;
    private final Rows rows;
    private @Nullable PinnedView view;
    private @Nullable Generation readOnly;

    /** Reads through the set if that writes the snapshot's block file, or a compacted copy of it. */
    Export(Path state, TableSet set) throws IOException {
        this.file = SnapshotTables.open(state);
        try {
            Manifest manifest = file.manifest();
            this.rows =
                    manifest.isComplete() ? file.rows() : manifest.combine(file.rows(), stored(manifest, state, set));
        } catch (IOException | RuntimeException failed) {
            file.close();
            throw failed;
        }
    }

    private Rows stored(Manifest manifest, Path state, TableSet set) throws IOException {
        Generation generation = set.existingGeneration();
        if (generation == null
                || (generation.id() != manifest.generation()
                        && set.replaced().stream().noneMatch(older -> older.id() == manifest.generation()))) {
            readOnly = SnapshotTables.directoryOf(state).open(manifest, false);
            return readOnly.pin(set.directory()).rows(manifest.checkpoint());
        }
        view = generation.pin(set.directory());
        Rows stored = view.rows(manifest.checkpoint());
        return new Rows(() -> {
            try {
                return stored.next();
            } catch (DamagedTablesException damaged) {
                set.stop(damaged);
                throw damaged;
            }
        });
    }

    Manifest manifest() {
        return file.manifest().asComplete();
    }

    Rows rows() {
        return rows;
    }

    /** A self-contained table file. Closing it closes this export. */
    InputStream encode(String operation) throws IOException {
        return new RowEncoder(manifest(), rows.logged(operation)) {
            @Override
            public void close() throws IOException {
                Export.this.close();
            }
        };
    }

    @Override
    public void close() throws IOException {
        if (view != null) {
            view.close();
        }
        if (readOnly != null) {
            readOnly.close();
        }
        file.close();
    }
}
