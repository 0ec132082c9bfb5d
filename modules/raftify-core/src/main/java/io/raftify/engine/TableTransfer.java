package io.raftify.engine;

import com.alipay.sofa.jraft.error.RetryAgainException;
import com.alipay.sofa.jraft.storage.FileService;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.local.SnapshotFileReader;
import com.alipay.sofa.jraft.util.ByteBufferCollector;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.Utils;
import io.raftify.internal.DataLayout;
import io.raftify.member.common.MemberThreads;
import io.raftify.member.consensus.ReplicaTables;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Serves a snapshot to one peer, with all rows in place of the delta. The peer reads in order, and may repeat its last request. */
final class TableTransfer extends SnapshotFileReader {

    private static final int MAX_CHUNK_BYTES = 1 << 20;

    private final long readerId;
    private @Nullable InputStream rows;
    private @Nullable IOException failure;
    private byte[] chunk = {};
    private long chunkOffset;

    /** A failure to open the snapshot fails the peer's requests. Thrown here, it would stop the leader. */
    TableTransfer(Path snapshot, ReplicaTables tables) {
        super(snapshot.toString(), null);
        try {
            setMetaTable(VerifiedSnapshots.metaTable(snapshot));
            rows = tables.export(snapshot.resolve(DataLayout.SNAPSHOT_STATE));
        } catch (IOException failed) {
            failure = failed;
        }
        readerId = FileService.getInstance().addReader(this);
    }

    String uri(@Nullable Endpoint address) {
        return Snapshot.REMOTE_SNAPSHOT_URI_SCHEME + address + "/" + readerId;
    }

    @Override
    public synchronized int readFile(ByteBufferCollector buffer, String name, long offset, long maxCount)
            throws IOException, RetryAgainException {
        if (rows == null) {
            throw new IOException("The snapshot in " + getPath() + " cannot be sent", failure);
        }
        if (!name.equals(DataLayout.SNAPSHOT_TABLES)) {
            return super.readFile(buffer, name, offset, maxCount);
        }
        if (offset == chunkOffset + chunk.length) {
            chunk = rows.readNBytes((int) Math.min(maxCount, MAX_CHUNK_BYTES));
            chunkOffset = offset;
        } else if (offset != chunkOffset) {
            throw new IOException("Offset " + offset + " of the tables was requested out of order");
        }
        buffer.setBuffer(ByteBuffer.wrap(chunk).position(chunk.length)); // The engine flips it.
        return chunk.length == 0 ? EOF : chunk.length;
    }

    /** The caller holds a lock that heartbeats need, and closing may wait for the disk. */
    void close() {
        FileService.getInstance().removeReader(readerId);
        MemberThreads.factory("transfer-cleanup")
                .newThread(() -> Utils.closeQuietly(rows))
                .start();
    }
}
