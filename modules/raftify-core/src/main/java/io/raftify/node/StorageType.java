package io.raftify.node;

/** The names of the stores that the starter includes. Others are found by theirs, see {@link RaftNodeSettings#storageType()}. */
public final class StorageType {

    /** In files in the data directory; every acknowledged entry is synced. */
    public static final String FILE = "file";

    /** In an LMDB file in the data directory; every acknowledged entry is synced. Needs {@code raftify-lmdb}. */
    public static final String LMDB = "lmdb";

    /** In memory: everything is lost when the process ends. For tests. */
    public static final String MEMORY = "memory";

    private StorageType() {}

    /**
     * Returns the store name for the name of a constant, such as {@code "LMDB"}.
     *
     * @deprecated store types are strings; use the name itself
     */
    @Deprecated
    public static String valueOf(String constant) {
        return switch (constant) {
            case "LMDB" -> LMDB;
            case "MEMORY" -> MEMORY;
            case "FILE" -> FILE;
            default ->
                throw new IllegalArgumentException(
                        "Unknown storage type '" + constant + "'. Use FILE, LMDB or MEMORY.");
        };
    }

    /**
     * Returns the constants of this class.
     *
     * @deprecated store types are strings, and other modules can add more
     */
    @Deprecated
    public static String[] values() {
        return new String[] {LMDB, MEMORY, FILE};
    }
}
