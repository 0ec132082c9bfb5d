package io.raftify.replication.call;

import com.google.protobuf.ByteString;
import io.raftify.replication.hash.Sha256;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.SecureRandom;

/**
 * Draws the seeds of commands. Each is the hash of a secret and a counter, so nobody can guess it from other seeds. That is much cheaper
 * than a call of {@link SecureRandom}. Thread-safe.
 */
final class Seeds {

    private static final int SECRET_BYTES = 32;
    private static final int SEED_BYTES = 16;

    private final MessageDigest digest = Sha256.begin();
    private final ByteBuffer secretAndCounter = ByteBuffer.allocate(SECRET_BYTES + Long.BYTES);
    private final byte[] hash = new byte[Sha256.BYTES];
    private long counter;

    Seeds() {
        new SecureRandom().nextBytes(secretAndCounter.array());
    }

    synchronized ByteString next() {
        counter++;
        digest.update(secretAndCounter.putLong(SECRET_BYTES, counter).array());
        Sha256.finish(digest, hash);
        return ByteString.copyFrom(hash, 0, SEED_BYTES);
    }
}
