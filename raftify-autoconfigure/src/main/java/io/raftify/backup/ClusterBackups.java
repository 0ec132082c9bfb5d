package io.raftify.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The backups of one cluster id. Nothing outside its directory is changed, so a new cluster cannot delete the backups of a lost one. */
final class ClusterBackups {

    private static final Logger log = LoggerFactory.getLogger(ClusterBackups.class);

    private final BackupStore store;
    private final String directory;

    ClusterBackups(BackupStore store, String clusterName, String clusterId) {
        this.store = store;
        this.directory = clusterName + "/" + clusterId;
    }

    String directory() {
        return directory;
    }

    /** Newest first, verified or not. */
    List<StoredBackup> list() throws IOException {
        return StoredBackup.among(store.list(directory));
    }

    /**
     * Writes a backup, reads it back, and marks it as verified. Deletes it if any step fails.
     *
     * @param guard wraps both streams, so that the caller can end the transfer
     */
    void write(String name, BackupStore.Content content, UnaryOperator<OutputStream> guard) throws IOException {
        try {
            MessageDigest written = sha256();
            store.write(name, out -> content.writeTo(guard.apply(new DigestOutputStream(out, written))));
            MessageDigest read = sha256();
            store.read(name, guard.apply(new DigestOutputStream(OutputStream.nullOutputStream(), read)));
            byte[] checksum = written.digest();
            if (!MessageDigest.isEqual(checksum, read.digest())) {
                throw new IOException("the store returned other bytes than were written to " + name);
            }
            // The format of sha256sum.
            String line = HexFormat.of().formatHex(checksum) + "  " + name.substring(directory.length() + 1) + "\n";
            store.write(name + StoredBackup.CHECKSUM_SUFFIX, out -> out.write(line.getBytes(StandardCharsets.UTF_8)));
        } catch (IOException | RuntimeException failed) {
            try {
                delete(name);
            } catch (IOException alsoFailed) {
                failed.addSuppressed(alsoFailed);
            }
            throw failed;
        }
    }

    /** The checksum goes first: without it, the file is a leftover. */
    void delete(String name) throws IOException {
        store.delete(name + StoredBackup.CHECKSUM_SUFFIX);
        store.delete(name);
    }

    /** Removes incomplete uploads, and unverified files unless they are all that exists. */
    void removeLeftovers(List<StoredBackup> listed) throws IOException {
        if (listed.stream().anyMatch(StoredBackup::verified)) {
            for (StoredBackup backup : listed) {
                if (!backup.verified()) {
                    log.info("Deleting {}, which was never verified", backup.name());
                    store.delete(backup.name());
                }
            }
        }
        store.discardIncomplete(directory);
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("Every JVM has SHA-256", impossible);
        }
    }
}
