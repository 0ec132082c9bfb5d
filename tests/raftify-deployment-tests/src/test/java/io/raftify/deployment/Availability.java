package io.raftify.deployment;

import io.raftify.deployment.Call.Verb;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Finds the times in which no command succeeded although the cluster had to serve. All times are from {@link System#nanoTime()}. */
final class Availability {

    /** The documented reasons for which a cluster of three may serve no command. */
    enum Excuse {
        /** "Availability" in docs/guarantees.md promises calls only while a majority is up. */
        NO_MAJORITY,
        /** Every running member must first catch up after a restart or a pause. See "Capacity" in docs/production.md. */
        NO_CURRENT_STATE,
        /**
         * The majority needs a member that has a short disk and a large backlog, so that member stores no further commands. See "A member
         * that is behind" in docs/guarantees.md.
         */
        HELD_BACK
    }

    /**
     * A time in which a member ran without a restart or a pause, and was not cut off from the leader. It excludes {@code to}.
     *
     * @param slowed whether a fault kept the member from running commands at full speed
     */
    record Uptime(String member, long from, long to, boolean slowed) {

        Uptime(String member, long from, long to) {
            this(member, from, to, false);
        }

        boolean contains(long time) {
            return from <= time && time < to;
        }
    }

    /** A time without a successful command, and without an excuse. */
    record Gap(long from, long to) {

        Duration length() {
            return Duration.ofNanos(to - from);
        }
    }

    private static final int MAJORITY = 2;

    final long from;
    final long to;

    private final List<Uptime> uptimes;
    private final List<Uptime> backlogs;
    private final Set<Long> successes;

    /** The part of each uptime after the member has shown that it has the current state. */
    private final List<Uptime> current = new ArrayList<>();

    /** @param backlogs the times in which a member on a small volume had more large commands to run than it has to store */
    Availability(List<Uptime> uptimes, List<Uptime> backlogs, List<Call> calls, long from, long to) {
        this.uptimes = uptimes;
        this.backlogs = backlogs;
        this.from = from;
        this.to = to;
        this.successes =
                calls.stream().filter(Call::isSuccessfulCommand).map(Call::end).collect(Collectors.toSet());
        for (Uptime uptime : uptimes) {
            calls.stream()
                    .filter(call -> showsCurrentState(call, uptime))
                    .mapToLong(Call::end)
                    .min()
                    .ifPresent(shown -> current.add(new Uptime(uptime.member(), shown, uptime.to())));
        }
    }

    /** A member is no further behind than its linearizable query takes. */
    private static boolean showsCurrentState(Call call, Uptime uptime) {
        return !uptime.slowed()
                && call.verb() == Verb.READ
                && call.returnedPromptly()
                && call.caller().equals(uptime.member())
                && uptime.contains(call.start())
                && uptime.contains(call.end());
    }

    /** The members that have kept the current state. */
    Set<String> currentAt(long time) {
        return membersAt(time, current);
    }

    Set<String> runningAt(long time) {
        return membersAt(time, uptimes);
    }

    private static Set<String> membersAt(long time, List<Uptime> periods) {
        return periods.stream()
                .filter(period -> period.contains(time))
                .map(Uptime::member)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    Optional<Excuse> excuseAt(long time) {
        Set<String> running = runningAt(time);
        if (running.size() < MAJORITY) {
            return Optional.of(Excuse.NO_MAJORITY);
        }
        if (currentAt(time).isEmpty()) {
            return Optional.of(Excuse.NO_CURRENT_STATE);
        }
        running.removeAll(membersAt(time, backlogs));
        return running.size() < MAJORITY ? Optional.of(Excuse.HELD_BACK) : Optional.empty();
    }

    List<Gap> gapsOfAtLeast(Duration limit) {
        List<Gap> gaps = new ArrayList<>();
        Long since = null;
        for (long time : instants()) {
            boolean obliged = time < to && excuseAt(time).isEmpty();
            if (since != null && (!obliged || successes.contains(time))) {
                gaps.add(new Gap(since, time));
                since = null;
            }
            if (since == null && obliged) {
                since = time;
            }
        }
        return gaps.stream().filter(gap -> gap.length().compareTo(limit) >= 0).toList();
    }

    /** How long each excuse has applied. */
    Map<Excuse, Duration> excused() {
        Map<Excuse, Duration> excused = new EnumMap<>(Excuse.class);
        long previous = from;
        for (long time : instants().tailSet(from, false)) {
            Duration length = Duration.ofNanos(time - previous);
            excuseAt(previous).ifPresent(excuse -> excused.merge(excuse, length, Duration::plus));
            previous = time;
        }
        return excused;
    }

    /** The times at which a gap or an excuse can begin or end. */
    private NavigableSet<Long> instants() {
        NavigableSet<Long> instants = new TreeSet<>(successes);
        instants.addAll(List.of(from, to));
        uptimes.forEach(uptime -> instants.addAll(List.of(uptime.from(), uptime.to())));
        backlogs.forEach(backlog -> instants.addAll(List.of(backlog.from(), backlog.to())));
        current.forEach(period -> instants.add(period.from()));
        return instants.subSet(from, true, to, true);
    }
}
