package io.raftify.cli.migration;

import io.raftify.engine.MemberFiles;
import io.raftify.storage.StoreReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The content of a data directory, in the current format.
 *
 * @param type the store type or release, for messages
 * @param state writes the state file of the newest snapshot
 */
public record Source(String type, String nodeId, String cluster, StoreReader store, StateCopy state) {

    /** Copies or converts a snapshot's state file. */
    @FunctionalInterface
    public interface StateCopy {
        void write(Path file, OutputStream target) throws IOException;
    }

    /** Opens a directory and rejects it if it is damaged. */
    @FunctionalInterface
    public interface Opener {
        Source open(Path dataDir) throws IOException;
    }

    /** Opens a directory that is already in the current format. */
    public static Source current(Path dataDir) throws IOException {
        MemberFiles files = new MemberFiles(dataDir);
        List<String> damage = files.damage();
        if (!damage.isEmpty()) {
            throw new MigrationException(String.join("\n", damage));
        }
        MemberFiles.Metadata member = files.metadata();
        return new Source(files.storageType(), member.nodeId(), member.cluster(), files.store(), Files::copy);
    }
}
