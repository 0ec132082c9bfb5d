package io.raftify.replication;

import io.raftify.node.NoLeaderException;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.OverloadedException;
import io.raftify.node.ProposalTooLargeException;
import io.raftify.replication.BulkImport.Batch;
import io.raftify.replication.BulkProgress.State;
import io.raftify.replication.encoding.exact.ValueChecksum;
import io.raftify.replication.encoding.exact.ValueChecksum.Sums;
import io.raftify.replication.stored.BulkStep;
import io.raftify.replication.stored.ValueSize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;

/** The caller's side of a {@link BulkImport}. It has one batch in flight, so other commands run between the batches. */
final class BatchSender<T> {

    private static final long TARGET_BYTES = 512 << 10;

    private static final String NEW_JOB_ADVICE =
            " Only the latest job can be resumed. Under any other name, the import starts again at the first item."
                    + " That is safe if the import overwrites its entries, and no other command has changed them."
                    + " Otherwise, first remove the items that are already imported from the source, or they are imported twice.";

    private final String job;
    private final Iterator<? extends T> source;
    private final Function<Batch<T>, BulkProgress> command;

    /** Read from the source, and not known to be imported. */
    private final List<T> pending = new ArrayList<>();

    /** The number of items before the pending ones. */
    private long offset;

    /** Of the sequence before the pending items, and after each of them. */
    private final List<Sums> checksums = new ArrayList<>(List.of(Sums.ZERO));

    /** Whether the job has the checksums of preview 4, which began it. */
    private boolean former;

    /** Adapts, because only the member knows the serialized size of a batch and its limit. */
    private int maxItems = 16;

    BatchSender(String job, Iterator<? extends T> source, Function<Batch<T>, BulkProgress> command) {
        this.job = job;
        this.source = source;
        this.command = command;
    }

    BulkProgress send() {
        BulkProgress progress = call(new Batch<>(job, 0, List.of(), false));
        skipTo(progress.entries());
        // Even a job that is done gets a batch, which proves that it had the same items.
        for (boolean done = false; !done; ) {
            Batch<T> batch = nextBatch();
            try {
                progress = call(batch);
            } catch (ProposalTooLargeException tooLarge) {
                if (batch.items().size() <= 1) {
                    throw new ProposalTooLargeException("Item " + (offset + 1) + " of the job '" + job
                            + "' does not fit a log entry. Raise raftify.proposal.max-size or shorten the item, and send the job again. "
                            + tooLarge.getMessage());
                }
                maxItems = batch.items().size() / 2;
                continue;
            } catch (IllegalStateException rejected) {
                if (former
                        || checksums.stream().allMatch(sums -> sums.former() == sums.exact())
                        || !String.valueOf(rejected.getMessage()).contains(BulkImport.OTHER_SOURCE)) {
                    throw withAdvice(rejected);
                }
                former = true;
                continue;
            }
            if (progress.entries() <= offset && progress.state() == State.RUNNING) {
                throw new IllegalStateException(
                        "The job '" + job
                                + "' makes no progress. The command must pass each batch to BulkImport.accept and return its result.");
            }
            skipTo(progress.entries());
            done = progress.state() == State.DONE
                    && progress.entries() == batch.offset() + batch.items().size()
                    && batch.last();
            maxItems = Math.min(BulkStep.MAX_ENTRIES, maxItems + maxItems / 4 + 1);
        }
        return progress;
    }

    /** The advice is added here, because the command's own message is a stored outcome. */
    private static IllegalStateException withAdvice(IllegalStateException failure) {
        String message = String.valueOf(failure.getMessage());
        return message.startsWith(BulkImport.REJECTED_BATCH)
                ? new IllegalStateException(message + NEW_JOB_ADVICE, failure)
                : failure;
    }

    private Batch<T> nextBatch() {
        int count = 0;
        long bytes = 0;
        while (count < maxItems && (count < pending.size() || source.hasNext())) {
            if (count == pending.size()) {
                read();
            }
            bytes += ValueSize.NARROW.of(pending.get(count));
            if (count > 0 && bytes > TARGET_BYTES) {
                break;
            }
            count++;
        }
        boolean last = count == pending.size() && !source.hasNext();
        return new Batch<>(
                job,
                offset,
                pending.subList(0, count),
                last,
                checksums.subList(0, count + 1).stream()
                        .map(former ? Sums::former : Sums::exact)
                        .toList());
    }

    private void read() {
        T item = source.next();
        checksums.add(ValueChecksum.append(checksums.get(pending.size()), item));
        pending.add(item);
    }

    private void skipTo(long imported) {
        drop((int) Math.min(pending.size(), imported - offset));
        while (offset < imported) {
            if (!source.hasNext()) {
                throw new IllegalStateException("The job '" + job + "' cannot be resumed: it has imported " + imported
                        + " items, but the source has only " + offset
                        + ". Send the same items as before, or use a new name for other items." + NEW_JOB_ADVICE);
            }
            read();
            drop(1);
        }
    }

    private void drop(int items) {
        pending.subList(0, items).clear();
        checksums.subList(0, items).clear();
        offset += items;
    }

    /** A batch is safe to repeat, because its offset identifies its items. */
    private BulkProgress call(Batch<T> batch) {
        BatchRetries retries = new BatchRetries();
        long started = System.nanoTime();
        while (true) {
            try {
                return command.apply(batch);
            } catch (OutcomeUnknownException | NoLeaderException | OverloadedException temporary) {
                if (!retries.retriesAfter(temporary, Duration.ofNanos(System.nanoTime() - started))) {
                    throw temporary;
                }
                try {
                    Thread.sleep(retries.pauseMillis());
                } catch (InterruptedException interrupted) {
                    Thread.currentThread().interrupt();
                    throw temporary;
                }
            }
        }
    }
}
