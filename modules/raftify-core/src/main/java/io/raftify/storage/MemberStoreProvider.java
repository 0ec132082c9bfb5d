package io.raftify.storage;

import io.raftify.node.RaftNodeSettings;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Where a member can keep its log, by the name that {@code raftify.storage.type} has for it. Found by
 * {@link java.util.ServiceLoader} and not as a bean, since a member also runs without Spring.
 */
public interface MemberStoreProvider {

    /** Such as {@code file}. */
    String name();

    /**
     * Opens the store of one member, which closes it.
     *
     * @param settings with a data directory, which the member also keeps its snapshots in
     * @throws io.raftify.node.NodeStartException if it cannot be used; nothing is left open then
     */
    MemberStore open(RaftNodeSettings settings);

    /**
     * Opens the store in a data directory read-only, for {@code raftify describe}, {@code verify} and {@code migrate}. A member may
     * be writing to it.
     *
     * @throws IOException if there is no store, or it cannot be read; by default, always
     * @throws io.raftify.node.NodeStartException if a member would reject it
     */
    default StoreReader read(Path dataDir) throws IOException {
        throw new IOException("The store type '" + name() + "' does not support read-only access. Implement"
                + " MemberStoreProvider.read in " + getClass().getName() + ".");
    }
}
