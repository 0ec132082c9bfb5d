package io.raftify.member.common;

import io.raftify.internal.FormatFeature;
import io.raftify.member.wire.Entry;
import io.raftify.node.FormatVersion;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StoredSnapshot;
import io.raftify.node.UnsupportedEntryException;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * The cluster's format level as replicated state: raised by a log entry, kept in snapshots, and the same on every member at the same
 * index. Changed by the apply thread; readable from any thread.
 */
public final class FormatLevel {

    /** The format of preview 2. */
    public static final int BASE = 1;

    /** The lowest level at which this release proposes entries. It only replays entries of lower levels. */
    public static final int LOWEST = 4;

    /** {@link FormatFeature} lists what each level above the base adds. */
    public static final int HIGHEST = FormatFeature.highestLevel();

    /** The format version of entries and snapshots that name a level. Releases without levels reject it. */
    public static final int LEVELED_VERSION = 2;

    /** Releases without levels read this as a string of two malformed bytes, and so cannot restore what follows. */
    private static final int SNAPSHOT_GUARD = 0x0002_FFFF;

    private final int supported;
    private volatile int current = BASE;
    private volatile int highestSeen = BASE;

    /** @param supported the highest level that this member can apply */
    public FormatLevel(int supported) {
        this.supported = supported;
    }

    public int supported() {
        return supported;
    }

    /** The highest level that an entry or a snapshot has named, even if this member could not apply or restore it. */
    public int highestSeen() {
        return highestSeen;
    }

    /** The level of the entry that is being applied, or else of the last one. */
    public int current() {
        return current;
    }

    public static boolean isNamedBy(Entry entry) {
        return entry.getFormatVersion() == LEVELED_VERSION && entry.getFormatLevel() > BASE;
    }

    /** Makes a serialized entry raise the level. In protobuf, the last occurrence of a field wins. */
    public static byte[] stamp(byte[] entry, int level, boolean tablesInHeap) {
        byte[] fields = Entry.newBuilder()
                .setFormatVersion(LEVELED_VERSION)
                .setFormatLevel(level)
                .setTablesInHeap(tablesInHeap)
                .build()
                .toByteArray();
        return ByteBuffer.allocate(entry.length + fields.length)
                .put(entry)
                .put(fields)
                .array();
    }

    /** Call before the entry changes any other state: its own command already runs at the new level. */
    public void apply(long index, Entry entry) {
        if (isNamedBy(entry) && entry.getFormatLevel() > current) {
            highestSeen = Math.max(highestSeen, entry.getFormatLevel());
            requireSupport("Entry " + index, entry.getFormatLevel());
            current = entry.getFormatLevel();
        }
    }

    /** Prefixes a snapshot with the current level. At the base level the bytes are unchanged. */
    public StateSnapshot tag(StateSnapshot snapshot) {
        return current == BASE ? snapshot : new Tagged(current, snapshot);
    }

    /** The format version for the header of the snapshot's file. */
    public static int versionOf(StateSnapshot snapshot) {
        return snapshot instanceof Tagged ? LEVELED_VERSION : FormatVersion.WRITTEN;
    }

    private record Tagged(int level, StateSnapshot content) implements StateSnapshot {
        @Override
        public void writeTo(OutputStream out) throws IOException {
            DataOutputStream data = new DataOutputStream(out);
            // A snapshot of the base level starts with a length, which is never negative.
            data.writeInt(-level);
            data.writeInt(SNAPSHOT_GUARD);
            data.flush();
            content.writeTo(out);
        }
    }

    /** Restores the rest of a snapshot. */
    @FunctionalInterface
    public interface Content {
        void restore(StoredSnapshot content) throws IOException;
    }

    /** Restores what {@link #tag} wrote. The snapshot's level is current while its content is restored, and stays if that succeeds. */
    public void restore(StoredSnapshot snapshot, Content content) throws IOException {
        int level = levelOf(snapshot);
        highestSeen = Math.max(highestSeen, level);
        requireSupport("The snapshot", level);
        int result = current;
        current = level;
        try {
            content.restore(level == BASE ? snapshot : () -> openContent(snapshot));
            result = level;
        } finally {
            current = result;
        }
    }

    private static int levelOf(StoredSnapshot snapshot) throws IOException {
        try (DataInputStream in = new DataInputStream(snapshot.open())) {
            int first = in.readInt();
            if (first >= 0) {
                return BASE;
            }
            if (-first <= BASE || in.readInt() != SNAPSHOT_GUARD) {
                throw new IOException("The snapshot is damaged: its format level cannot be read.");
            }
            return -first;
        }
    }

    private static InputStream openContent(StoredSnapshot snapshot) throws IOException {
        InputStream in = snapshot.open();
        try {
            in.skipNBytes(2L * Integer.BYTES);
            return in;
        } catch (IOException failed) {
            in.close();
            throw failed;
        }
    }

    private void requireSupport(String subject, int level) {
        if (level > BASE && level > supported()) {
            throw new UnsupportedEntryException(subject + " needs format level " + level
                    + ", but this member supports only level " + supported()
                    + ". Deploy the raftify release and modules that the other members run.");
        }
    }
}
