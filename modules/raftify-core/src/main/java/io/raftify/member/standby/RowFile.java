package io.raftify.member.standby;

import io.raftify.member.wire.CopyRow;
import io.raftify.node.PeerTables;
import io.raftify.storage.table.MemberTables;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The changes of one table in one round. What an action writes to the new tables of this copy leaves the heap while the file is read. */
record RowFile(Path file, MemberTables tables) implements PeerTables.Rows {

    private static final long MERGE_BYTES = CopyTraffic.LIMIT / 4;

    @Override
    public void forEach(BiConsumer<byte[], byte @Nullable []> action) {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            long merged = tables.overlayBytes();
            for (CopyRow row = CopyRow.parseDelimitedFrom(in); row != null; row = CopyRow.parseDelimitedFrom(in)) {
                action.accept(row.getKey().toByteArray(), RemoteTables.valueOf(row));
                if (tables.overlayBytes() - merged > MERGE_BYTES) {
                    tables.mergeUnsaved();
                    merged = tables.overlayBytes();
                }
            }
            tables.mergeUnsaved();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
