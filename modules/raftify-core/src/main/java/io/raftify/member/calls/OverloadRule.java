package io.raftify.member.calls;

import io.raftify.node.WorkReferee.Kind;
import java.util.ArrayList;
import java.util.Arrays;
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

    private static final int RECENT_RUNS = 8;

    /** What happens to the first waiting entry. */
    enum Turn {
        PASS,
        WAIT,
        REFUSE
    }

    /** Which entries count as work. */
    private enum Tickets {
        ADMITTED,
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

    /** An admitted entry, until {@link #remove}. */
    static final class Ticket {

        private final Estimate estimate;
        private final boolean refusable;
        private final long arrivedAt;
        private final long deadline;
        private long margin;
        private long passedAt;

        private Ticket(Estimate estimate, boolean refusable, long arrivedAt, long deadline) {
            this.estimate = estimate;
            this.refusable = refusable;
            this.arrivedAt = arrivedAt;
            this.deadline = deadline;
        }
    }

    /** The work of one kind of command, and the number of its tickets. */
    private static final class Estimate {

        private final RecentMean runs;
        private final long[] recentRuns = new long[RECENT_RUNS];
        private int nextRun;
        private int admitted;
        private int inLog;

        Estimate(long initial) {
            runs = new RecentMean((double) initial);
            Arrays.fill(recentRuns, initial);
        }

        void add(long period, long work) {
            runs.add(period, (double) work, 1);
            recentRuns[nextRun] = work;
            nextRun = (nextRun + 1) % RECENT_RUNS;
        }

        double mean() {
            return runs.get();
        }

        /** A few slow runs can multiply the mean, but they leave this unchanged. */
        double fastest() {
            double fastest = mean();
            for (long run : recentRuns) {
                fastest = Math.min(fastest, (double) run);
            }
            return fastest;
        }
    }

    private final CommitTime commits;
    private final Map<String, Estimate> estimates = new HashMap<>();
    private final Estimate withoutCommand = new Estimate(0);

    /** The estimates that have tickets. */
    private final List<Estimate> inUse = new ArrayList<>();

    private final Set<Ticket> inLog = new LinkedHashSet<>();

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
        Estimate estimate = kind == null ? withoutCommand : estimateOf(kind);
        Ticket ticket = new Ticket(estimate, kind != null && kind.refusable(), now, deadline);
        if (mayRefuse(ticket) && !inUse.isEmpty()) {
            long margin = Math.min((deadline - now) / 5, SECOND);
            ticket.margin = phase == Phase.REFUSING ? margin : 0;
            if (seemsLate(ticket, Tickets.ADMITTED, now)) {
                if (isConfirmedLate(ticket, Tickets.ADMITTED, now)) {
                    refused(now);
                    return null;
                }
                // By the mean, this command arrives after the first refusal.
                ticket.margin = margin;
            }
        }
        if (estimate.admitted++ == 0) {
            inUse.add(estimate);
        }
        return ticket;
    }

    /** Whether the log has room for a group of entries that begins with this one. */
    boolean hasRoomForGroup(Ticket first, long now) {
        return phase == Phase.NO_BACKLOG || roomInLog(first, now) >= LITTLE_WORK;
    }

    /** Whether the waiting entries are enough work for a group, however few they are. */
    boolean hasGroupWaiting() {
        return phase != Phase.NO_BACKLOG
                && workOf(Tickets.ADMITTED, Estimate::mean) - workOf(Tickets.IN_LOG, Estimate::mean) >= LITTLE_WORK;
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
        if (mayRefuse(ticket) && !inLog.isEmpty() && seemsLate(ticket, Tickets.IN_LOG, now)) {
            if (isConfirmedLate(ticket, Tickets.IN_LOG, now)) {
                refused(now);
                return Turn.REFUSE;
            }
            if (!heldUpByQuery) {
                // The next runs show which estimate is right.
                return Turn.WAIT;
            }
        }
        ticket.passedAt = now;
        ticket.estimate.inLog++;
        inLog.add(ticket);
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
            refused(now);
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
            ticket.estimate.inLog--;
        }
        if (--ticket.estimate.admitted == 0) {
            inUse.remove(ticket.estimate);
        }
    }

    /** A command has run on this member, whichever member has appended it. */
    void ran(Kind kind, long work, long waited, long now) {
        totalWork += work;
        estimateOf(kind).add(totalWork / PERIOD, work);
        waitsPerWork.add(totalWork / PERIOD, (double) Math.min(waited, LONGEST_USUAL_WAIT), (double) Math.max(1, work));
        lastRunAt = now;
        if (phase == Phase.MEASURING) {
            workOnBacklog += Math.min(work, now - backlogSince);
        }
        updatePhase(now);
    }

    /** The estimated work of all admitted entries. */
    long work() {
        return workOf(Tickets.ADMITTED, Estimate::mean);
    }

    private void updatePhase(long now) {
        // The entries of one commit are under way at any load.
        long waiting = work() - commits.usual();
        if (phase == Phase.NO_BACKLOG) {
            if (waiting >= SECOND) {
                beginBacklog(now);
            }
        } else if (waiting < LITTLE_WORK && !(phase == Phase.REFUSING && now - lastRefusalAt < SECOND)) {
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
        inUse.forEach(estimate -> estimate.runs.discountTo((double) LITTLE_WORK));
    }

    private boolean mayRefuse(Ticket ticket) {
        return ticket.refusable && isJudging();
    }

    private void refused(long now) {
        phase = Phase.REFUSING;
        lastRefusalAt = now;
    }

    /** Judges by the means, including the time that queries take from the apply thread. */
    private boolean seemsLate(Ticket ticket, Tickets ahead, long now) {
        return isLate(ticket, workUntilAnswer(ticket, ahead, Estimate::mean, now) * (1 + waitsPerWork.get()), now);
    }

    /** The first refusal of a backlog must hold even by the fastest runs, and without any queries. */
    private boolean isConfirmedLate(Ticket ticket, Tickets ahead, long now) {
        return phase == Phase.REFUSING || isLate(ticket, workUntilAnswer(ticket, ahead, Estimate::fastest, now), now);
    }

    private boolean isLate(Ticket ticket, double timeToApply, long now) {
        return (long) timeToApply + commits.usual() + ticket.margin > ticket.deadline - now;
    }

    private double workUntilAnswer(Ticket ticket, Tickets ahead, ToDoubleFunction<Estimate> measure, long now) {
        long workAhead = workOf(ahead, measure) - doneOfRunningEntry(measure, now);
        return (double) workAhead + measure.applyAsDouble(ticket.estimate);
    }

    private long doneOfRunningEntry(ToDoubleFunction<Estimate> measure, long now) {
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
        long longestAllowed = Math.max(2 * commits.usual(), (next.deadline - next.arrivedAt) / 2);
        return SECOND
                + Math.min(commits.longest(), longestAllowed)
                - workOf(Tickets.IN_LOG, Estimate::mean)
                + doneOfRunningEntry(Estimate::mean, now);
    }

    private long workOf(Tickets tickets, ToDoubleFunction<Estimate> measure) {
        double sum = 0;
        // This runs several times for each command, so it creates no iterator.
        for (int i = 0; i < inUse.size(); i++) {
            Estimate estimate = inUse.get(i);
            int count = tickets == Tickets.IN_LOG ? estimate.inLog : estimate.admitted;
            sum += count * measure.applyAsDouble(estimate);
        }
        return (long) sum;
    }

    private Estimate estimateOf(Kind kind) {
        return estimates.computeIfAbsent(kind.name(), name -> new Estimate(UNKNOWN_WORK));
    }
}
