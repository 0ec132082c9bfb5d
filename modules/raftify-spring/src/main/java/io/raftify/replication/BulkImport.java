package io.raftify.replication;

import io.raftify.replication.BulkProgress.State;
import io.raftify.replication.stored.BulkStep;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Imports a large sequence of items in steps, applying each exactly once. Keep it in a replicated field, pass the argument of a command
 * to {@link #accept}, and call {@link #send} from outside the bean:
 *
 * <pre>
 * &#64;ReplicatedState
 * private BulkImport load = new BulkImport();
 *
 * &#64;ReplicatedCommand("bank.load")
 * public BulkProgress load(BulkImport.Batch&lt;Account&gt; batch) {
 *     return load.accept(batch, account -&gt; accounts.put(account.id(), account));
 * }
 * </pre>
 *
 * @since 0.1.0
 */
public final class BulkImport {

    /**
     * A part of the sequence. A batch without items at offset 0 starts or resumes the job.
     *
     * @param offset the number of items before the first of this batch
     * @param last whether the sequence ends with this batch
     * @param checksums of the sequence before the first item and after each item, which prove that a resumed job has the same items;
     *     empty to skip that check
     */
    public record Batch<T>(String job, long offset, List<T> items, boolean last, List<Long> checksums) {

        /** A batch without checksums. */
        public Batch(String job, long offset, List<T> items, boolean last) {
            this(job, offset, items, last, List.of());
        }

        public Batch {
            if (offset < 0) {
                throw new IllegalArgumentException("The offset of a batch is " + offset + ". Count from 0.");
            }
            items = List.copyOf(items);
            checksums = List.copyOf(checksums);
            if (!checksums.isEmpty() && checksums.size() != items.size() + 1) {
                throw new IllegalArgumentException("A batch of " + items.size() + " items has " + checksums.size()
                        + " checksums. Pass one more than items, or none.");
            }
        }

        private @Nullable Long checksumAfter(long imported) {
            long at = imported - offset;
            return at < checksums.size() ? checksums.get((int) at) : null;
        }
    }

    /** Begins each rejection. Stored outcomes contain those messages, so they must not change. */
    static final String REJECTED_BATCH = "A batch of the job '";

    static final String OTHER_SOURCE = "its source does not begin with the ";

    private final BulkJob job = new BulkJob();

    /** Of the items that were imported; null if their sender gave none. */
    private @Nullable Long checksum;

    /**
     * Sends the items to the command in batches that fit a log entry, and returns when all are imported. It retries a batch up to ten
     * times after an unknown outcome. If an election or an overload refuses the batch, it gives up only after both ten retries and a
     * minute. After any exception or a crash, call it again, on any member,
     * with the same name and the same items in the same order: it skips those that were imported.
     *
     * <p>Only the latest job can be resumed. Under any other name, all items are imported, even those that an earlier job has imported.
     *
     * @param command a command that returns the result of {@link #accept}
     * @throws IllegalStateException if another job is running, if this one was stopped meanwhile, or if the items differ from those of
     *     an earlier attempt
     */
    public static <T> BulkProgress send(
            String job, Iterator<? extends T> items, Function<Batch<T>, BulkProgress> command) {
        return new BatchSender<T>(job, items, command).send();
    }

    /**
     * Runs the action for those items of the batch that are not imported yet, as many as fit one step. If the action throws, the step
     * is rolled back, the job fails and the exception propagates.
     */
    public <T> BulkProgress accept(Batch<T> batch, Consumer<? super T> action) {
        if (batch.offset() == 0 && batch.items().isEmpty() && job.start(batch.job())) {
            checksum = null;
        }
        long end = batch.offset() + batch.items().size();
        requireContinuation(batch, end);
        job.run(() -> {
            BulkStep step = new BulkStep();
            for (long next = progress().entries(); next < end && job.isRunning() && step.hasRoom(); next++) {
                action.accept(batch.items().get((int) (next - batch.offset())));
                job.countEntry();
                checksum = batch.checksumAfter(next + 1);
                step.count(null);
            }
        });
        if (batch.last() && progress().entries() == end) {
            job.end(State.DONE);
        }
        return progress();
    }

    private void requireContinuation(Batch<?> batch, long end) {
        BulkProgress now = progress();
        String rejected = REJECTED_BATCH + batch.job() + "' was rejected: ";
        if (!batch.job().equals(now.job()) || (!job.isRunning() && now.state() != State.DONE)) {
            throw new IllegalStateException(rejected + "the latest job is '" + now.job() + "', and is " + now.state()
                    + ". Call BulkImport.send to start or resume the job.");
        }
        if (batch.offset() > now.entries() || (now.state() == State.DONE && end > now.entries())) {
            throw new IllegalStateException(rejected + "it does not fit the " + now.entries()
                    + " items that were imported. Send the same items as before, or use a new name for other items.");
        }
        Long claimed = batch.checksumAfter(now.entries());
        if (claimed != null && checksum != null && !claimed.equals(checksum)) {
            throw new IllegalStateException(
                    rejected + OTHER_SOURCE + now.entries()
                            + " items that were imported. Send the same items in the same order, or call stop() in a command and use a new name.");
        }
    }

    /** Rejects further batches until a job is started. The items that were imported remain. */
    public void stop() {
        job.end(State.STOPPED);
    }

    /** The progress of the latest job, for a query to return. */
    public BulkProgress progress() {
        return job.progress();
    }
}
