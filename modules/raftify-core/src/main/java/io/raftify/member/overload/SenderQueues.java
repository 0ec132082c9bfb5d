package io.raftify.member.overload;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides which waiting entry is next. That is the oldest one, unless the senders take turns. Then it is the oldest one of the queue that has
 * been charged the least work. All times are in nanoseconds. Not thread-safe.
 */
@NullMarked
final class SenderQueues {

    /** The senders take turns for this long after a command has needed that. */
    private static final long TURNS_LAST = TimeUnit.SECONDS.toNanos(5);

    /** A higher estimate may be wrong, and would keep the whole queue waiting until the command has run. */
    private static final long LARGEST_CHARGE = TimeUnit.MILLISECONDS.toNanos(100);

    /** After one very slow run, a queue waits only until each other queue has had this much work. */
    private static final long LARGEST_DEBT = TimeUnit.SECONDS.toNanos(1);

    /** After many charges that were too high, the other queues wait only until that queue has had this much work. */
    private static final long LARGEST_CREDIT = TimeUnit.SECONDS.toNanos(1);

    /** The entries of one sender. */
    static final class Queue {

        private final Sender sender;
        private final Map<WorkEstimate, QueueEstimate> estimates = new HashMap<>();
        private final Set<Ticket> waiting = new LinkedHashSet<>();

        /** Of the waiting entries that are not doubtful. The others would get commands refused that are in time without them. */
        private final WorkSum expectedWork = new WorkSum();

        /** The work that it has had. Only the difference to other queues matters. */
        private long charged;

        /** Its latest entry that is in time only while the senders take turns. */
        private @Nullable Ticket lastInNeed;

        // These include its entries in the log.
        private int entries;
        private long bytes;

        private Queue(Sender sender) {
            this.sender = sender;
        }

        /** How long its oldest entry has waited; 0 if none waits. */
        long longestWait(long now) {
            return waiting.isEmpty() ? 0 : now - first().arrivedAt;
        }

        long expectedWork(ToDoubleFunction<WorkEstimate> measure) {
            return expectedWork.by(measure);
        }

        private Ticket first() {
            return waiting.iterator().next();
        }

        private boolean needsTurns(long now) {
            return lastInNeed != null && waiting.contains(lastInNeed) && now - lastInNeed.deadline < 0;
        }
    }

    /** One for each sender that has called since the last backlog. There are only a few, so a search is as fast as a map. */
    private final List<Queue> queues = new ArrayList<>();

    private long arrivals;
    private int entries;
    private long bytes;
    private boolean takingTurns;
    private long lastNeededAt;

    /** What the queue whose turn it was last had been charged before that turn. */
    private long level;

    Queue of(Sender sender) {
        for (int i = 0; i < queues.size(); i++) {
            if (queues.get(i).sender.equals(sender)) {
                return queues.get(i);
            }
        }
        Queue created = new Queue(sender);
        queues.add(created);
        return created;
    }

    QueueEstimate estimateIn(Queue queue, WorkEstimate ofAllSenders) {
        return queue.estimates.computeIfAbsent(ofAllSenders, shared -> new QueueEstimate(shared, () -> takingTurns));
    }

    void add(Ticket ticket) {
        Queue queue = ticket.queue;
        if (queue.waiting.isEmpty()) {
            // An empty queue saves up no share.
            queue.charged = Math.max(queue.charged, level);
        }
        ticket.number = arrivals++;
        queue.waiting.add(ticket);
        if (!ticket.doubtful) {
            queue.expectedWork.add(ticket.estimate);
        }
        count(ticket, 1);
    }

    /** The entry whose turn it is; null if none waits. */
    @Nullable Ticket next() {
        Ticket next = null;
        for (int i = 0; i < queues.size(); i++) {
            Queue queue = queues.get(i);
            if (!queue.waiting.isEmpty()) {
                Ticket first = queue.first();
                next = next == null || comesBefore(first, next) ? first : next;
            }
        }
        return next;
    }

    private boolean comesBefore(Ticket one, Ticket other) {
        if (takingTurns && one.queue.charged != other.queue.charged) {
            return one.queue.charged < other.queue.charged;
        }
        return one.number < other.number;
    }

    /** The entry enters the log. */
    void passed(Ticket ticket) {
        endWait(ticket);
        if (takingTurns) {
            level = Math.max(level, ticket.queue.charged);
            WorkEstimate estimate = ticket.estimate.current();
            // By a low guess, hundreds of costly commands would enter the log in one turn.
            ticket.charge = estimate.isGuess() ? LARGEST_CHARGE : Math.min((long) estimate.mean(), LARGEST_CHARGE);
            ticket.queue.charged += ticket.charge;
        }
    }

    /** Replaces the entry's charge with its real work. */
    void ran(Ticket ticket, long work) {
        if (ticket.charge != Ticket.NOT_CHARGED) {
            long corrected = ticket.queue.charged + work - ticket.charge;
            ticket.queue.charged = Math.max(level - LARGEST_CREDIT, Math.min(corrected, level + LARGEST_DEBT));
        }
    }

    /** To be called once for each ticket that was added. */
    void remove(Ticket ticket) {
        endWait(ticket);
        count(ticket, -1);
    }

    private void endWait(Ticket ticket) {
        if (ticket.queue.waiting.remove(ticket) && !ticket.doubtful) {
            ticket.queue.expectedWork.remove(ticket.estimate);
        }
    }

    private void count(Ticket ticket, int change) {
        entries += change;
        bytes += (long) change * ticket.size;
        ticket.queue.entries += change;
        ticket.queue.bytes += (long) change * ticket.size;
    }

    /** The waiting work that will probably enter the log before an entry that arrives now. */
    long workBefore(Ticket arriving, ToDoubleFunction<WorkEstimate> measure) {
        // In turns, no other queue gets much more than the entry's own queue.
        long mostOfOneQueue = takingTurns ? arriving.queue.expectedWork.by(measure) : Long.MAX_VALUE;
        long work = 0;
        for (int i = 0; i < queues.size(); i++) {
            work += Math.min(queues.get(i).expectedWork.by(measure), mostOfOneQueue);
        }
        return work;
    }

    /** A command would be late in the order of arrival. */
    void takeTurns(long now) {
        if (!takingTurns) {
            takingTurns = true;
            queues.forEach(queue -> queue.charged = level);
        }
        lastNeededAt = now;
    }

    /** The turns last for as long as this entry waits, because the rows of a batch all arrive long before they run. */
    void keepTurnsFor(Ticket ticket) {
        ticket.queue.lastInNeed = ticket;
    }

    void endTurnsUnlessNeeded(long now) {
        if (takingTurns
                && now - lastNeededAt >= TURNS_LAST
                && queues.stream().noneMatch(queue -> queue.needsTurns(now))) {
            takingTurns = false;
        }
    }

    void endBacklog() {
        takingTurns = false;
        queues.removeIf(queue -> queue.entries == 0);
        queues.forEach(queue -> queue.estimates.values().forEach(QueueEstimate::endBacklog));
    }

    boolean holdsOverAQuarterOfEntries(Sender sender) {
        return 4L * of(sender).entries > entries;
    }

    boolean holdsOverAQuarterOfBytes(Sender sender) {
        return 4 * of(sender).bytes > bytes;
    }
}
