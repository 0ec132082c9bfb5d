package io.raftify.member.overload;

import io.raftify.seam.WorkReferee.Kind;
import io.raftify.seam.WorkReferee.Origin;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides on the leader when a command enters the log, and refuses one that would be answered too late. Decision 64 explains the rule.
 *
 * <p><em>Work</em> is time on the apply thread. A <em>backlog</em> begins when a second of work is waiting. This class has no clock, lock
 * or thread, and all its times are in nanoseconds. Not thread-safe.
 */
@NullMarked
public final class OverloadRule {

    /** Below the 16,384 slots of the engine's queues, so that the leader's commits reach its apply thread at once. */
    public static final int MAX_UNAPPLIED = 10_000;

    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long UNKNOWN_WORK = TimeUnit.MILLISECONDS.toNanos(1);

    /** The log is refilled in groups of this much work, because each group costs a sync. Less than this is no backlog any more. */
    private static final long LITTLE_WORK = SECOND / 10;

    /** A mean covers two periods of work. So after a second, it consists of measurements of the present backlog. */
    private static final long PERIOD = SECOND / 2;

    /** The time that a refusal may need to reach its caller. */
    private static final long TIME_TO_ANSWER = SECOND / 4;

    /** What exceeds this in one wait for a query is a stall, which says nothing about later commands. */
    private static final long LONGEST_USUAL_WAIT = SECOND / 4;

    /** What happens to the entry whose turn has come. */
    public enum Turn {
        PASS,
        WAIT,
        REFUSE
    }

    /** Which entries count as the work ahead of a command. */
    private enum Ahead {
        /** All that have arrived before it. */
        ADMITTED,
        /** Those in the log, and the waiting ones that will probably get there before it. */
        EXPECTED,
        /** Those in the log, and the waiting ones of its own sender. No order lets it pass those. */
        UNAVOIDABLE,
        IN_LOG
    }

    private enum Phase {
        NO_BACKLOG,
        /** The apply thread has worked on the backlog for less than a second. */
        MEASURING,
        JUDGING,
        /** A command of this backlog was refused. */
        REFUSING
    }

    /**
     * An entry that arrives.
     *
     * @param kind null for an entry without a command
     * @param size in bytes
     */
    public record Arrival(@Nullable Kind kind, Origin origin, Sender sender, int size, long deadline) {

        boolean isRefusable() {
            return kind != null && kind.refusable();
        }

        /** Timers and completions of effects are retried, so no deadline of theirs changes the order. */
        boolean hasCaller() {
            return kind != null && origin == Origin.CALLER;
        }
    }

    private final CommitTime commits;
    private final boolean mayTakeTurns;
    private final Map<String, WorkEstimate> estimates = new HashMap<>();
    private final WorkEstimate withoutCommand = new WorkEstimate(0);

    private final SenderQueues queues = new SenderQueues();
    private final Set<Ticket> inLog = new LinkedHashSet<>();

    /** Of the entries that wait, and of those in the log. */
    private final WorkSum admittedWork = new WorkSum();

    private final WorkSum loggedWork = new WorkSum();

    /** How long the apply thread waits for queries and captures, for each nanosecond of work. */
    private final RecentMean waitsPerWork = new RecentMean(0);

    private Phase phase = Phase.NO_BACKLOG;
    private long totalWork;
    private long lastRunAt;
    private long backlogSince;
    private long workOnBacklog;
    private long lastRefusalAt;

    /** @param mayTakeTurns false if entries always enter the log in the order of their arrival */
    public OverloadRule(CommitTime commits, boolean mayTakeTurns, long now) {
        this.commits = commits;
        this.mayTakeTurns = mayTakeTurns;
        this.lastRunAt = now;
    }

    /**
     * Whether the room that is left for pending entries is kept for other senders than that of the entry, which already has its place.
     *
     * @param shortOfPlaces whether {@code max-pending} is nearly reached
     * @param shortOfBytes whether {@code max-pending-bytes} is nearly reached
     */
    public boolean keepsRoomForOthers(Arrival arrival, boolean shortOfPlaces, boolean shortOfBytes) {
        return hasBacklog()
                && mayTakeTurns
                && arrival.isRefusable()
                && ((shortOfPlaces && queues.holdsOverAQuarterOfEntries(arrival.sender()))
                        || (shortOfBytes && queues.holdsOverAQuarterOfBytes(arrival.sender())));
    }

    /** Returns null if the entry is refused. */
    public @Nullable Ticket admit(Arrival arrival, long now) {
        updatePhase(now);
        Kind kind = arrival.kind();
        SenderQueues.Queue queue = queues.of(arrival.sender());
        QueueEstimate estimate = queues.estimateIn(queue, kind == null ? withoutCommand : estimateOf(kind));
        Ticket ticket = new Ticket(queue, estimate, arrival.size(), arrival.isRefusable(), now, arrival.deadline());
        if (arrival.hasCaller() && isJudging() && !admittedWork.isEmpty()) {
            judge(ticket, now);
        }
        if (ticket.doubtful && mayRefuseOnArrival(ticket, now)) {
            refused(ticket, now);
            return null;
        }
        queues.add(ticket);
        admittedWork.add(estimate);
        return ticket;
    }

    /** Makes the senders take turns if the arriving command needs that, and finds out whether it is late even so. */
    private void judge(Ticket ticket, long now) {
        long margin = ticket.refusable ? Math.min(ticket.timeout() / 5, SECOND) : 0;
        ticket.margin = phase == Phase.REFUSING ? margin : 0;
        if (!seemsLate(ticket, Ahead.ADMITTED, now)) {
            return;
        }
        boolean needsTurns = mayTakeTurns
                && isConfirmedLate(ticket, Ahead.ADMITTED, now)
                && !seemsLate(ticket, Ahead.UNAVOIDABLE, now);
        if (needsTurns) {
            queues.takeTurns(now);
        }
        if (seemsLate(ticket, Ahead.EXPECTED, now)) {
            ticket.doubtful = ticket.refusable && isConfirmedLate(ticket, Ahead.EXPECTED, now);
            // By the mean, this command arrives after the first refusal.
            ticket.margin = margin;
        } else if (needsTurns) {
            queues.keepTurnsFor(ticket);
        }
    }

    /** One slow run multiplies the estimate of a long queue. So a command that has time waits for its turn, unless others have really waited. */
    private boolean mayRefuseOnArrival(Ticket ticket, long now) {
        return ticket.timeout() < SECOND || ticket.queue.longestWait(now) >= ticket.timeout() / 2;
    }

    /** The waiting entry whose turn comes next. At least one must wait. */
    public Ticket next() {
        return Objects.requireNonNull(queues.next(), "no entry waits");
    }

    /** Whether the log has room for a group of entries that begins with this one. */
    public boolean hasRoomForGroup(Ticket first, long now) {
        return phase == Phase.NO_BACKLOG || roomInLog(first, now) >= LITTLE_WORK;
    }

    /** Whether the waiting entries are enough work for a group, however few they are. */
    public boolean hasGroupWaiting() {
        return phase != Phase.NO_BACKLOG && work() - loggedWork.by(WorkEstimate::mean) >= LITTLE_WORK;
    }

    /**
     * The turn of the {@link #next} entry has come. After {@link Turn#PASS}, it counts as in the log.
     *
     * @param heldUpByQuery whether a long query holds the leader up, so that a successor needs the entry at once
     */
    public Turn turnOf(Ticket ticket, boolean heldUpByQuery, long now) {
        if (refuseIfExpired(ticket, now)) {
            return Turn.REFUSE;
        }
        boolean full = phase != Phase.NO_BACKLOG && roomInLog(ticket, now) <= 0;
        if (inLog.size() >= MAX_UNAPPLIED || (full && !heldUpByQuery)) {
            return Turn.WAIT;
        }
        if (mayRefuse(ticket) && !inLog.isEmpty() && seemsLate(ticket, Ahead.IN_LOG, now)) {
            if (isConfirmedLate(ticket, Ahead.IN_LOG, now)) {
                refused(ticket, now);
                return Turn.REFUSE;
            }
            if (!heldUpByQuery) {
                // The next runs show which estimate is right.
                return Turn.WAIT;
            }
        }
        ticket.passedAt = now;
        ticket.estimate.callPassed();
        queues.passed(ticket);
        inLog.add(ticket);
        loggedWork.add(ticket.estimate);
        return Turn.PASS;
    }

    /** Refuses a waiting entry whose time is almost over, so that its caller still learns that it was not applied. Returns whether it did. */
    public boolean refuseIfExpired(Ticket ticket, long now) {
        if (phase == Phase.MEASURING) {
            // Nothing is measured during an outage. A command whose caller has left is late by any estimate.
            return ticket.refusable && now - ticket.deadline > 0;
        }
        boolean expires = mayRefuse(ticket)
                && (isAlmostOver(ticket.arrivedAt, ticket.deadline, now) || isDoubtConfirmed(ticket, now));
        if (expires) {
            refused(ticket, now);
        }
        return expires;
    }

    /** On a busy machine, a refusal at the last moment comes too late. So a doubtful command does not wait out its last second in vain. */
    private boolean isDoubtConfirmed(Ticket ticket, long now) {
        return ticket.doubtful
                && ticket.deadline - now < SECOND
                && !inLog.isEmpty()
                && seemsLate(ticket, Ahead.IN_LOG, now)
                && isConfirmedLate(ticket, Ahead.IN_LOG, now);
    }

    /** Whether a call has just enough time left for a refusal. */
    public static boolean isAlmostOver(long begun, long deadline, long now) {
        return deadline - now < Math.min(TIME_TO_ANSWER, (deadline - begun) / 10);
    }

    /** Whether a waiting entry can {@linkplain #refuseIfExpired expire} now. */
    public boolean hasBacklog() {
        return phase != Phase.NO_BACKLOG;
    }

    /** Whether the backlog has been measured. Only then is a late command a sign of overload. */
    public boolean isJudging() {
        return phase == Phase.JUDGING || phase == Phase.REFUSING;
    }

    /** The entry is applied or refused, or this leader no longer has it. To be called once for each ticket. */
    public void remove(Ticket ticket) {
        if (inLog.remove(ticket)) {
            loggedWork.remove(ticket.estimate);
        }
        queues.remove(ticket);
        admittedWork.remove(ticket.estimate);
    }

    /**
     * A command has run on this member, whichever member has appended it.
     *
     * @param ticket null unless this rule has passed its entry
     */
    public void ran(Kind kind, @Nullable Ticket ticket, long work, long waited, long now) {
        totalWork += work;
        // A short run that has waited behind others says nothing about its own command.
        boolean late = ticket != null && now - ticket.deadline > 0 && work > workOnTrial(ticket);
        estimateOf(kind).add(totalWork / PERIOD, work, late, now);
        if (ticket != null && hasBacklog()) {
            ticket.estimate.add(totalWork / PERIOD, work, late, now);
            queues.ran(ticket, work);
        }
        waitsPerWork.add(totalWork / PERIOD, (double) Math.min(waited, LONGEST_USUAL_WAIT), (double) Math.max(1, work));
        lastRunAt = now;
        if (phase == Phase.MEASURING) {
            workOnBacklog += Math.min(work, now - backlogSince);
        }
        updatePhase(now);
    }

    /** The entry was applied without running a command, so it gives no sample. */
    public void skipped(Ticket ticket, long work) {
        queues.ran(ticket, work);
    }

    /** The estimated work of all admitted entries. */
    public long work() {
        return admittedWork.by(WorkEstimate::mean);
    }

    private void updatePhase(long now) {
        // The entries of one commit are under way at any load.
        long excess = work() - commits.usual();
        if (phase == Phase.NO_BACKLOG) {
            if (excess >= SECOND) {
                beginBacklog(now);
            }
        } else if (excess < LITTLE_WORK && !(phase == Phase.REFUSING && now - lastRefusalAt < SECOND)) {
            phase = Phase.NO_BACKLOG;
            queues.endBacklog();
        } else if (phase == Phase.MEASURING && workOnBacklog >= SECOND) {
            phase = Phase.JUDGING;
        }
        queues.endTurnsUnlessNeeded(now);
    }

    private void beginBacklog(long now) {
        phase = Phase.MEASURING;
        backlogSince = now;
        workOnBacklog = 0;
        // Otherwise an earlier slow run would keep the log almost empty for many commits.
        admittedWork.forEachEstimate(estimate -> estimate.discountTo(LITTLE_WORK));
    }

    private boolean mayRefuse(Ticket ticket) {
        return ticket.refusable && isJudging();
    }

    private void refused(Ticket ticket, long now) {
        ticket.estimate.callRefused(now);
        phase = Phase.REFUSING;
        lastRefusalAt = now;
    }

    /** Judges by the means, including the time that queries take from the apply thread. */
    private boolean seemsLate(Ticket ticket, Ahead ahead, long now) {
        return isLate(ticket, workUntilAnswer(ticket, ahead, WorkEstimate::mean, now) * (1 + waitsPerWork.get()), now);
    }

    /** The first refusal of a backlog must hold even by the fastest runs, and without any queries. */
    private boolean isConfirmedLate(Ticket ticket, Ahead ahead, long now) {
        return phase == Phase.REFUSING
                || isLate(ticket, workUntilAnswer(ticket, ahead, WorkEstimate::fastest, now), now);
    }

    private boolean isLate(Ticket ticket, double timeToApply, long now) {
        return (long) timeToApply + commits.usual() + ticket.margin > ticket.deadline - now;
    }

    private double workUntilAnswer(Ticket ticket, Ahead ahead, ToDoubleFunction<WorkEstimate> measure, long now) {
        long workAhead = workAhead(ticket, ahead, measure) - doneOfRunningEntry(measure, now);
        double own = measure.applyAsDouble(ticket.estimate.current());
        return (double) workAhead
                + (isOnTrial(ticket, workAhead, now) ? Math.min(own, (double) workOnTrial(ticket)) : own);
    }

    /** Whether the command gets a chance to disprove its estimate, which would otherwise keep it out for ever. */
    private static boolean isOnTrial(Ticket ticket, long workAhead, long now) {
        WorkEstimate estimate = ticket.estimate.current();
        return (workAhead < LITTLE_WORK || estimate.isOverdue(now)) && !estimate.isProvedSlow(now);
    }

    /** The most that a command on trial counts as. */
    private static long workOnTrial(Ticket ticket) {
        return Math.min(LITTLE_WORK, ticket.timeout() / 2);
    }

    private long doneOfRunningEntry(ToDoubleFunction<WorkEstimate> measure, long now) {
        if (inLog.isEmpty()) {
            return 0;
        }
        Ticket running = inLog.iterator().next();
        long elapsed = Math.min(now - lastRunAt, now - running.passedAt - commits.usual());
        return Math.max(0, Math.min(elapsed, (long) measure.applyAsDouble(running.estimate.current())));
    }

    /** The work that the log can still take during a backlog, if that entry is the next one. */
    private long roomInLog(Ticket next, long now) {
        // One commit can stay open for a whole outage, and all that enters the log meanwhile has to run afterwards.
        long longestAllowed = Math.max(2 * commits.usual(), next.timeout() / 2);
        return SECOND
                + Math.min(commits.longest(), longestAllowed)
                - loggedWork.by(WorkEstimate::mean)
                + doneOfRunningEntry(WorkEstimate::mean, now);
    }

    private long workAhead(Ticket ticket, Ahead ahead, ToDoubleFunction<WorkEstimate> measure) {
        return switch (ahead) {
            case ADMITTED -> admittedWork.by(measure);
            case EXPECTED -> loggedWork.by(measure) + queues.workBefore(ticket, measure);
            case UNAVOIDABLE -> loggedWork.by(measure) + ticket.queue.expectedWork(measure);
            case IN_LOG -> loggedWork.by(measure);
        };
    }

    private WorkEstimate estimateOf(Kind kind) {
        return estimates.computeIfAbsent(kind.name(), name -> WorkEstimate.guess(UNKNOWN_WORK));
    }
}
