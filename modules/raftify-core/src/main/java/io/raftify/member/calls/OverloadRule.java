package io.raftify.member.calls;

import io.raftify.node.WorkReferee.Kind;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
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
final class OverloadRule {

    /** Below the 16,384 slots of the engine's queues, so that the leader's commits reach its apply thread at once. */
    static final int MAX_UNAPPLIED = 10_000;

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

    /** What happens to the first waiting entry. */
    enum Turn {
        PASS,
        WAIT,
        REFUSE
    }

    /** Which entries count as the work ahead of a command. */
    private enum Ahead {
        /** Those in the log, and the waiting ones that will probably get there. */
        EXPECTED,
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

    private final CommitTime commits;
    private final Map<String, WorkEstimate> estimates = new HashMap<>();
    private final WorkEstimate withoutCommand = new WorkEstimate(0);

    private final Set<Ticket> waiting = new LinkedHashSet<>();
    private final Set<Ticket> inLog = new LinkedHashSet<>();

    /** Of the entries that wait, and of those in the log. */
    private final WorkSum admittedWork = new WorkSum();

    private final WorkSum loggedWork = new WorkSum();

    /** Of the waiting entries that are not doubtful. The others would get commands refused that are in time without them. */
    private final WorkSum expectedWork = new WorkSum();

    /** How long the apply thread waits for queries and captures, for each nanosecond of work. */
    private final RecentMean waitsPerWork = new RecentMean(0);

    private Phase phase = Phase.NO_BACKLOG;
    private long totalWork;
    private long lastRunAt;
    private long backlogSince;
    private long workOnBacklog;
    private long lastRefusalAt;

    OverloadRule(CommitTime commits, long now) {
        this.commits = commits;
        this.lastRunAt = now;
    }

    /**
     * An entry arrives. Returns null if it is refused.
     *
     * @param kind null for an entry without a command
     */
    @Nullable Ticket admit(@Nullable Kind kind, long deadline, long now) {
        updatePhase(now);
        WorkEstimate estimate = kind == null ? withoutCommand : estimateOf(kind);
        Ticket ticket = new Ticket(estimate, kind != null && kind.refusable(), now, deadline);
        if (mayRefuse(ticket) && !admittedWork.isEmpty()) {
            long margin = Math.min(ticket.timeout() / 5, SECOND);
            ticket.margin = phase == Phase.REFUSING ? margin : 0;
            if (seemsLate(ticket, Ahead.EXPECTED, now)) {
                ticket.doubtful = isConfirmedLate(ticket, Ahead.EXPECTED, now);
                if (ticket.doubtful && mayRefuseOnArrival(ticket, now)) {
                    refused(ticket, now);
                    return null;
                }
                // By the mean, this command arrives after the first refusal.
                ticket.margin = margin;
            }
        }
        waiting.add(ticket);
        if (!ticket.doubtful) {
            expectedWork.add(estimate);
        }
        admittedWork.add(estimate);
        return ticket;
    }

    /** One slow run multiplies the estimate of a long queue. So a command that has time waits for its turn, unless others have really waited. */
    private boolean mayRefuseOnArrival(Ticket ticket, long now) {
        return ticket.timeout() < SECOND
                || (!waiting.isEmpty() && now - waiting.iterator().next().arrivedAt >= ticket.timeout() / 2);
    }

    /** Whether the log has room for a group of entries that begins with this one. */
    boolean hasRoomForGroup(Ticket first, long now) {
        return phase == Phase.NO_BACKLOG || roomInLog(first, now) >= LITTLE_WORK;
    }

    /** Whether the waiting entries are enough work for a group, however few they are. */
    boolean hasGroupWaiting() {
        return phase != Phase.NO_BACKLOG && work() - loggedWork.by(WorkEstimate::mean) >= LITTLE_WORK;
    }

    /**
     * The turn of the first waiting entry has come. After {@link Turn#PASS}, it counts as in the log.
     *
     * @param heldUpByQuery whether a long query holds the leader up, so that a successor needs the entry at once
     */
    Turn turnOf(Ticket ticket, boolean heldUpByQuery, long now) {
        if (expires(ticket, now)) {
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
        endWait(ticket);
        inLog.add(ticket);
        loggedWork.add(ticket.estimate);
        return Turn.PASS;
    }

    /** Refuses a waiting entry whose time is almost over, so that its caller still learns that it was not applied. */
    boolean expires(Ticket ticket, long now) {
        if (phase == Phase.MEASURING) {
            // Nothing is measured during an outage. A command whose caller has left is late by any estimate.
            return ticket.refusable && now - ticket.deadline > 0;
        }
        boolean expires = mayRefuse(ticket) && isAlmostOver(ticket.arrivedAt, ticket.deadline, now);
        if (expires) {
            refused(ticket, now);
        }
        return expires;
    }

    /** Whether a call has just enough time left for a refusal. */
    static boolean isAlmostOver(long begun, long deadline, long now) {
        return deadline - now < Math.min(TIME_TO_ANSWER, (deadline - begun) / 10);
    }

    /** Whether a waiting entry can {@linkplain #expires expire} now. */
    boolean hasBacklog() {
        return phase != Phase.NO_BACKLOG;
    }

    private boolean isJudging() {
        return phase == Phase.JUDGING || phase == Phase.REFUSING;
    }

    /** The entry is applied or refused, or this leader no longer has it. To be called once for each ticket. */
    void remove(Ticket ticket) {
        if (inLog.remove(ticket)) {
            loggedWork.remove(ticket.estimate);
        } else {
            endWait(ticket);
        }
        admittedWork.remove(ticket.estimate);
    }

    private void endWait(Ticket ticket) {
        waiting.remove(ticket);
        if (!ticket.doubtful) {
            expectedWork.remove(ticket.estimate);
        }
    }

    /**
     * A command has run on this member, whichever member has appended it.
     *
     * @param ticket null unless this rule has passed its entry
     */
    void ran(Kind kind, @Nullable Ticket ticket, long work, long waited, long now) {
        totalWork += work;
        // A short run that has waited behind others says nothing about its own command.
        boolean late = ticket != null && now - ticket.deadline > 0 && work > workOnTrial(ticket);
        estimateOf(kind).add(totalWork / PERIOD, work, late, now);
        waitsPerWork.add(totalWork / PERIOD, (double) Math.min(waited, LONGEST_USUAL_WAIT), (double) Math.max(1, work));
        lastRunAt = now;
        if (phase == Phase.MEASURING) {
            workOnBacklog += Math.min(work, now - backlogSince);
        }
        updatePhase(now);
    }

    /** The estimated work of all admitted entries. */
    long work() {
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
        } else if (phase == Phase.MEASURING && workOnBacklog >= SECOND) {
            phase = Phase.JUDGING;
        }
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
        long workAhead = workOf(ahead, measure) - doneOfRunningEntry(measure, now);
        double own = measure.applyAsDouble(ticket.estimate);
        return (double) workAhead
                + (isOnTrial(ticket, workAhead, now) ? Math.min(own, (double) workOnTrial(ticket)) : own);
    }

    /** Whether the command gets a chance to disprove its estimate, which would otherwise keep it out for ever. */
    private static boolean isOnTrial(Ticket ticket, long workAhead, long now) {
        return (workAhead < LITTLE_WORK || ticket.estimate.isOverdue(now)) && !ticket.estimate.isProvedSlow(now);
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
        return Math.max(0, Math.min(elapsed, (long) measure.applyAsDouble(running.estimate)));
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

    private long workOf(Ahead ahead, ToDoubleFunction<WorkEstimate> measure) {
        return switch (ahead) {
            case EXPECTED -> loggedWork.by(measure) + expectedWork.by(measure);
            case IN_LOG -> loggedWork.by(measure);
        };
    }

    private WorkEstimate estimateOf(Kind kind) {
        return estimates.computeIfAbsent(kind.name(), name -> new WorkEstimate(UNKNOWN_WORK));
    }
}
