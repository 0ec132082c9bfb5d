package io.raftify.member.apply;

import io.raftify.member.common.FailStop;
import io.raftify.member.dedup.ExactlyOnce;
import io.raftify.node.StoredSnapshot;
import io.raftify.node.UnsupportedEntryException;
import io.raftify.storage.table.MemberTables;
import java.io.IOException;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a parked member's state by copies of a peer's state. The member applies no entry while it is open. Once a copy is in place,
 * the member must not return to its former position, so the adoption must end with {@link #finish} or {@link #fail}. Only the thread that
 * has {@linkplain Applier#adopt begun} it may use it.
 */
@NullMarked
public final class Adoption implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(Adoption.class);

    /** The member's place in its log. */
    interface Position {

        /** The state now ends with this entry, and the member applies the entries after it. */
        void continueAfter(long index);

        /** The adoption has ended, with or without a copy. */
        void release();
    }

    private final String self;
    private final ExactlyOnce state;
    private final MemberTables tables;
    private final AppliedIndex applied;
    private final FailStop failStop;
    private final Position position;

    /** The entry of the last copy that was put in place. */
    private long copiedIndex;

    Adoption(
            String self,
            ExactlyOnce state,
            MemberTables tables,
            AppliedIndex applied,
            FailStop failStop,
            Position position) {
        this.self = self;
        this.state = state;
        this.tables = tables;
        this.applied = applied;
        this.failStop = failStop;
        this.position = position;
    }

    /** Puts the peer's state at that entry in place. If it throws, nothing has changed, or the member has stopped. */
    public void replace(long index, Supplier<StoredSnapshot> copy) throws IOException {
        Set<String> before = tables.current().names();
        applied.giving(index);
        tables.applying(index);
        try {
            state.restore(copy.get());
            copiedIndex = index;
        } catch (IOException | UnsupportedEntryException unchanged) {
            tables.current().names().stream()
                    .filter(name -> !before.contains(name))
                    .forEach(tables.current()::drop);
            throw unchanged;
        } catch (RuntimeException | Error halfway) {
            throw fail(halfway);
        }
    }

    /** Continues with the last copy, unless the member has stopped. Call it only after a copy was put in place. */
    public void finish() throws IOException {
        String failure = failStop.reason();
        if (failure != null) {
            throw new IOException(failure);
        }
        position.continueAfter(copiedIndex);
    }

    /** Stops the member, and returns the exception for the caller. */
    public IOException fail(Throwable halfway) {
        String reason = "A copy of a peer's state could not be put in place: " + Applier.describe(halfway)
                + ". Restart this member.";
        log.error("Member {} stops taking part. {}", self, reason, halfway);
        failStop.fail(reason);
        return new IOException(reason, halfway);
    }

    @Override
    public void close() {
        position.release();
    }
}
