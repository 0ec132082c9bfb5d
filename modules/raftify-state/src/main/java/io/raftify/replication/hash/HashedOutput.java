package io.raftify.replication.hash;

import java.io.OutputStream;
import java.security.MessageDigest;
import java.util.Arrays;

/** Hashes what is written to it. */
public class HashedOutput extends OutputStream {

    private static final int HASH_BYTES = 16;

    private final MessageDigest digest = Sha256.begin();

    @Override
    public void write(int b) {
        digest.update((byte) b);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        digest.update(bytes, offset, length);
    }

    /** The first 128 bits of the SHA-256 of these bytes. */
    public static byte[] hashOf(byte[] bytes) {
        return Arrays.copyOf(Sha256.begin().digest(bytes), HASH_BYTES);
    }

    /** The SHA-256 of all that was written since the last time. */
    public byte[] wholeHash() {
        return digest.digest();
    }

    /** The same, into the first bytes of that array. */
    void wholeHashInto(byte[] target) {
        Sha256.finish(digest, target);
    }
}
