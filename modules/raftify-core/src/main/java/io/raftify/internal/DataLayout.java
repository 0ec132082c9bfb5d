package io.raftify.internal;

import java.util.List;
import java.util.regex.Pattern;

/**
 * The name of every file and directory in a data directory. The names are part of the stored format. A backup has the same layout, with
 * only {@link #RESTORED_NOTE} and one snapshot. Small records, such as the vote and the leader's promise, are inside the log's files.
 *
 * <pre>
 * member.id, member.lock, restored.txt, rehearsal.txt
 * log/                       the files of one log store
 * snapshots/snapshot_INDEX/  state, tables, raftify_seal, __raft_snapshot_meta
 * snapshots/temp/            a snapshot that is being written or received
 * tables/                    GENERATION.lmdb
 * replay/                    NUMBER.v1, state.v1, exposed.v1, shared-settings
 * diverged/                  not-serving.txt, disabled-commands
 * repair/NUMBER/             cause.txt and the files from before a repair
 * repair/incoming/           snapshot_INDEX/, former/
 * native/, restore.partial/, restore.pending/, migration-incomplete/    temporary
 * </pre>
 */
public final class DataLayout {

    /** Ends the name of a snapshot file or table file that is incomplete or scratch space. */
    public static final String TEMPORARY_SUFFIX = ".tmp";

    /** Ends the name under which {@link #IDENTITY}, {@link #LMDB_LOG}, {@link #SHARED_SETTINGS} and {@link #DISABLED_COMMANDS} are created. */
    public static final String NEW_SUFFIX = ".new";

    // The top level

    public static final String IDENTITY = "member.id";
    public static final String LOCK = "member.lock";
    public static final String LOG = "log";
    public static final String SNAPSHOTS = "snapshots";
    public static final String TABLES = "tables";
    public static final String REPLAY = "replay";
    public static final String DIVERGED = "diverged";
    public static final String REPAIR = "repair";

    /** Marks the directory as coming from a backup. */
    public static final String RESTORED_NOTE = "restored.txt";

    /** Marks the directory as a rehearsal of a restore, and names the backup. */
    public static final String REHEARSAL_NOTE = "rehearsal.txt";

    /** Where a backup is unpacked and verified before it is moved into place. */
    public static final String PARTIAL_RESTORE = "restore.partial";

    /** Marks a restore at startup as unfinished, and holds its download. */
    public static final String PENDING_RESTORE = "restore.pending";

    /** Where a migration stages its output. */
    public static final String INCOMPLETE_MIGRATION = "migration-incomplete";

    /** Where native libraries are extracted if the temporary directory forbids execution. */
    public static final String NATIVE = "native";

    /** Created by a file system that is mounted on the directory, and ignored. */
    public static final String LOST_AND_FOUND = "lost+found";

    /** What a repair moves aside, in this order. The log must be first and the identity last. */
    public static final List<String> MEMBER_DATA = List.of(LOG, SNAPSHOTS, TABLES, REPLAY, DIVERGED, IDENTITY);

    // In the log directory

    public static final String LOG_FILE_SUFFIX = ".log";

    /** A file of the {@code file} store. Preview 2 used the digits of the default locale. */
    public static final Pattern LOG_FILE = Pattern.compile("\\p{Nd}{16}" + Pattern.quote(LOG_FILE_SUFFIX));

    /** Tells how far the {@code file} store was synced. It exists as long as the log does. */
    public static final String SYNCED = "synced";

    /** A member writes it to measure how long a durable write takes. Nothing reads it, and every store ignores it. */
    public static final String SCRATCH = "scratch" + TEMPORARY_SUFFIX;

    /** Not LMDB's default {@code data.mdb}, which identifies a directory that needs a migration. */
    public static final String LMDB_LOG = "raft.lmdb";

    /** LMDB appends this to a file's name for its lock file. */
    public static final String LMDB_LOCK_SUFFIX = "-lock";

    /** RocksDB names its own files. This and the next three are those that raftify looks for. */
    public static final String ROCKSDB_CURRENT = "CURRENT";

    public static final String ROCKSDB_LOCK = "LOCK";
    public static final String ROCKSDB_MANIFEST_PREFIX = "MANIFEST-";
    public static final Pattern ROCKSDB_DATA_FILE = Pattern.compile("\\d+\\.(log|sst)");

    // In the snapshots directory

    /** The engine chooses this name and {@link #SNAPSHOT_META}. */
    public static final String SNAPSHOT_PREFIX = "snapshot_";

    /** The directory of a snapshot. The group is its log index. */
    public static final Pattern SNAPSHOT = Pattern.compile(SNAPSHOT_PREFIX + "(\\d{1,18})");

    public static final String UNFINISHED_SNAPSHOT = "temp";
    public static final String SNAPSHOT_META = "__raft_snapshot_meta";
    public static final String SNAPSHOT_STATE = "state";
    public static final String SNAPSHOT_TABLES = "tables";
    public static final String SNAPSHOT_CHECKSUM = "raftify_seal";

    // In the tables directory

    public static final String TABLE_FILE_SUFFIX = ".lmdb";

    /** A generation of the tables, or a temporary file. */
    public static final Pattern TABLE_FILE = Pattern.compile(
            "[0-9a-f]{16}(" + Pattern.quote(TABLE_FILE_SUFFIX) + "|" + Pattern.quote(TEMPORARY_SUFFIX) + ")");

    // In the replay directory

    public static final String REPLAY_FILE_SUFFIX = ".v1";
    public static final Pattern REPLAY_FILE = Pattern.compile("[0-9]{12}" + Pattern.quote(REPLAY_FILE_SUFFIX));

    /** A copy of a small state, which erasure must delete. */
    public static final String REPLAY_STATE = "state.v1";

    /** The log index of a command in which the member hangs or has failed. */
    public static final String REPLAY_UNFINISHED = "unfinished.v1";

    /** How far the member has let its state out. */
    public static final String REPLAY_EXPOSED = "exposed.v1";

    /** Hashes of the settings that commands read, as all members once had them. */
    public static final String SHARED_SETTINGS = "shared-settings";

    // In the other directories

    public static final String DIVERGENCE_NOTE = "not-serving.txt";
    public static final String DISABLED_COMMANDS = "disabled-commands";

    /** The directory of one repair. */
    public static final Pattern REPAIR_NUMBER = Pattern.compile("[1-9][0-9]{0,5}");

    public static final String REPAIR_CAUSE = "cause.txt";

    /** Holds the snapshot of another member until it replaces this member's. */
    public static final String REPAIR_INCOMING = "incoming";

    /** Inside {@link #REPAIR_INCOMING}: the copy of this member's data, until it is complete and gets its number. */
    public static final String REPAIR_FORMER = "former";

    public static final String PENDING_BACKUP = "backup.zip";
    public static final String PENDING_BACKUP_NAME = "name";

    private DataLayout() {}
}
