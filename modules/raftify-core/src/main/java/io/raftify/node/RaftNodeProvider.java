package io.raftify.node;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** How {@link RaftNode#create} finds the engine without knowing it. Found by {@link java.util.ServiceLoader}. */
public interface RaftNodeProvider {

    /** Creates a member that is not started yet. */
    RaftNode create(RaftNodeSettings settings, StateMachine stateMachine);

    /** Returns the store type that a data directory holds, or null if it holds none or cannot be read. Changes nothing. */
    default @Nullable String recordedStorageType(Path dataDir) {
        return null;
    }
}
