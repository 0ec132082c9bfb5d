package io.raftify.replication.hash;

import java.security.DigestException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** The one hash of replication: of states, snapshots, arguments, builds and seeds. */
public final class Sha256 {

    public static final int BYTES = 32;

    private Sha256() {}

    /** Writes the hash to the start of the array, and resets the digest. */
    public static void finish(MessageDigest digest, byte[] target) {
        try {
            digest.digest(target, 0, BYTES);
        } catch (DigestException impossible) {
            throw new IllegalStateException("A SHA-256 has " + BYTES + " bytes", impossible);
        }
    }

    public static MessageDigest begin() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every Java platform has SHA-256", impossible);
        }
    }
}
