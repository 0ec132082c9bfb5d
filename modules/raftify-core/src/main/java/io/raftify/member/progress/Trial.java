package io.raftify.member.progress;

import io.raftify.storage.MemberStore;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a voter has found out about itself for a leader that is about to step aside.
 *
 * @param written false if the write has failed
 * @param nanos the duration of one durable write
 * @param inLongQuery whether commands would wait for a query if this member led
 */
record Trial(boolean written, long nanos, boolean inLongQuery) {

    private static final Logger log = LoggerFactory.getLogger(Trial.class);

    private static final Trial FAILED = new Trial(false, 0, false);

    /** Blocks for as long as the disk does. */
    static Trial run(MemberStore store, BooleanSupplier inLongQuery) {
        try {
            long began = System.nanoTime();
            store.writeScratch();
            return new Trial(true, System.nanoTime() - began, inLongQuery.getAsBoolean());
        } catch (IOException | RuntimeException failure) {
            // The store reports the failure if a write of the log meets it too.
            log.debug("A trial write has failed, so this member gives no proof that it can vote", failure);
            return FAILED;
        }
    }
}
