package io.raftify.replication.journal;

import io.raftify.replication.deploy.Exposure;
import io.raftify.replication.journal.Journal.Batch;
import io.raftify.replication.journal.Journal.Lack;
import io.raftify.replication.journal.Journal.MismatchException;
import io.raftify.replication.journal.Journal.Position;
import io.raftify.replication.timers.OwnEffect;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.util.StringUtils;

/** The effect that hands a journal's entries to its receiver. It calls both beans through their proxies. */
@NullMarked
final class JournalSender<E> implements OwnEffect {

    private static final Logger log = LoggerFactory.getLogger(JournalSender.class);

    /** An attempt begins no further batch after this time. */
    private static final Duration ATTEMPT = Duration.ofSeconds(5);

    /** Lets entries gather for the next batch, because each attempt costs a transaction and two log entries. */
    private static final long PAUSE_MILLIS = 50;

    private static final int LONGEST_ERROR = 500;

    private final String name;
    private final Journal<E> journal;
    private final JournalReceiver<E> receiver;
    private final Exposure exposure;
    private final long keepMillis;
    private final BatchLimit limit = new BatchLimit();
    private volatile @Nullable String mismatch;
    private volatile @Nullable String blockage;

    /** @param name of the journal's bean */
    JournalSender(String name, JournalReceiver<E> receiver, Exposure exposure) {
        this.name = name;
        this.journal = receiver.journal();
        this.receiver = receiver;
        this.exposure = exposure;
        this.keepMillis = receiver.keep().toMillis();
    }

    @Override
    public String task() {
        return SendTask.nameFor(name);
    }

    @Override
    public String reservedCommand() {
        return name + ".sent";
    }

    @Override
    public Duration timeout() {
        return receiver.timeout().plus(ATTEMPT);
    }

    @Override
    public long maxPending() {
        return SendTask.maxPendingFor(receiver.maxUnsent());
    }

    @Override
    public String reasonAgainstCancelling() {
        return "the entries of the journal '" + name + "' would wait unnoticed. Repair its receiver, and then run"
                + " 'raftify timers retry --task " + task() + " --all-failed'";
    }

    @Override
    public String describeFull() {
        return String.format(
                Locale.ROOT,
                "The journal '%s' has reached its limit of about %,d unsent entries. Run 'raftify status' to see why they remain,"
                        + " or raise maxUnsent() of its receiver.",
                name,
                receiver.maxUnsent());
    }

    /** Why the last attempt on this member has found that the receiver cannot continue; null if it can. */
    @Nullable String mismatch() {
        return mismatch;
    }

    /** The command that the receiver has failed to store in the last attempt on this member; null if there is none. */
    @Nullable String blockage() {
        return blockage;
    }

    @Override
    public void run(String key) throws Exception {
        long start = System.nanoTime();
        Position position = positionOrMismatch();
        while (true) {
            Lack<E> lack = lackAt(position);
            Batch<E> batch = limit.cut(lack.batch());
            if (lack.wentBack()) {
                // Otherwise the entries would count as sent for as long as storing them fails.
                await(journal.recordSent(batch.from(), keepMillis, key, null));
            }
            try {
                position = batch.entries().isEmpty() ? batch.from() : store(batch);
            } catch (Exception failure) {
                if (!mayTrySmaller(batch, failure) || isOver(start)) {
                    throw failure;
                }
                log.debug("The journal '{}' tries a smaller batch", name, failure);
                position = positionOrMismatch();
                continue;
            }
            blockage = null;
            boolean hasMore = lack.hasMore() || !batch.to().equals(lack.batch().to());
            CompletableFuture<Void> recorded = record(position, lack.steps(), key);
            if (!hasMore || isOver(start)) {
                // Only the last command is awaited, because it makes up for any earlier one that has failed.
                await(recorded);
                if (!hasMore && !batch.entries().isEmpty()) {
                    Thread.sleep(PAUSE_MILLIS);
                }
                return;
            }
        }
    }

    private static boolean isOver(long start) {
        return System.nanoTime() - start > ATTEMPT.toNanos()
                || Thread.currentThread().isInterrupted();
    }

    private boolean mayTrySmaller(Batch<E> batch, Exception failure) {
        boolean divisible = limit.failed(batch);
        blockage = divisible
                ? null
                : "The receiver of the journal '" + name + "' fails to store the command with the entries "
                        + batch.entries().getFirst().position() + " to " + batch.to() + ": "
                        + StringUtils.truncate(
                                NestedExceptionUtils.getMostSpecificCause(failure)
                                        .toString()
                                        .replaceAll("\\s+", " "),
                                LONGEST_ERROR)
                        + ". Nothing is skipped, so all later entries wait. Repair the database, or deploy a receiver that can"
                        + " store them. Then run 'raftify timers retry --task " + task() + " --all-failed'.";
        return divisible && !(failure instanceof InterruptedException);
    }

    /** Throws a {@link MismatchException} unless the receiver can continue with this journal. It sends and records nothing. */
    void requireMatch(BooleanSupplier isEmpty) throws Exception {
        Position position = position();
        // A new cluster needs no leader for this case.
        if (!position.equals(Position.START) || !isEmpty.getAsBoolean()) {
            var unused = journal.confirmedAfter(position);
        }
    }

    private Position positionOrMismatch() throws Exception {
        try {
            return position();
        } catch (MismatchException unknown) {
            mismatch = unknown.getMessage();
            blockage = null;
            throw unknown;
        }
    }

    private Position position() throws Exception {
        return Objects.requireNonNull(
                receiver.position(),
                () -> "The receiver of the journal '" + name + "' has no position. Begin with Position.START.");
    }

    private Lack<E> lackAt(Position position) throws Exception {
        long replacements = exposure.replacements();
        Lack<E> lack;
        try {
            lack = journal.after(position);
        } catch (MismatchException maybeOutdated) {
            // A former leader may lack entries that its successor has sent.
            lack = confirmedLack();
        }
        mismatch = null;
        // Without peers, a local query also reads what this build has computed from another build's commands.
        if (!exposure.awaitCommandsSoFar(replacements, 0, ATTEMPT)) {
            throw new IllegalStateException("The entries of the journal '" + name
                    + "' were not sent, because this member's state is not confirmed. The leader sends them later.");
        }
        return lack;
    }

    private Lack<E> confirmedLack() throws Exception {
        Position position = position();
        try {
            return journal.confirmedAfter(position);
        } catch (MismatchException confirmed) {
            mismatch = confirmed.getMessage();
            throw confirmed;
        }
    }

    /** Returns the position that the receiver has read back, because a normal return of its method proves nothing. */
    private Position store(Batch<E> batch) throws Exception {
        receiver.store(batch);
        Position stored = position();
        // Another leader may have gone further.
        if (!stored.equals(batch.to()) && stored.number() <= batch.to().number()) {
            throw new IllegalStateException("The receiver of the journal '" + name + "' is at " + stored
                    + " after it has stored the entries up to " + batch.to() + ". They stay, and are sent again."
                    + " Commit batch.to() with the entries, do not mark the transaction as rollback-only,"
                    + " and read the position from the primary, without a cache.");
        }
        limit.stored();
        return stored;
    }

    /** One command removes one step of old entries. A larger batch gets several commands, so that the removal keeps up. */
    private CompletableFuture<Void> record(Position position, int steps, String key) {
        for (int step = 1; step < steps; step++) {
            var unused = journal.recordSent(position, keepMillis, key, null);
        }
        return journal.recordSent(position, keepMillis, key, null);
    }

    /** The command's timeout bounds this wait. */
    private static void await(CompletableFuture<Void> recorded) throws Exception {
        try {
            recorded.get();
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof Exception cause ? cause : failed;
        }
    }
}
