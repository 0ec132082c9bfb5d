package io.raftify.replication.agreement.simulation;

import io.raftify.replication.agreement.Event;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets time pass in a cluster that has healed, and checks how well it serves while one member stays sick or all disks are slow.
 *
 * <ul>
 *   <li>A healthy majority serves. A pause for a switch that fails is followed by nine times as much service.
 *   <li>A healthy quorum of a new build decides in the end, however slow its snapshots are.
 *   <li>An edit that changes nothing never pauses commands for a snapshot.
 *   <li>An idle cluster writes nothing, and a member that cannot get the state says so.
 * </ul>
 */
final class Availability {

    /** A switch needs fewer rounds than an election timeout has. */
    private static final int ROUND_MILLIS = Member.ELECTION_TIMEOUT / 25;

    private static final int SLOW_WRITE_MILLIS = 3 * Member.ELECTION_TIMEOUT;
    private static final int OBSERVED_MILLIS = 14 * Member.ELECTION_TIMEOUT;
    private static final int SWITCH_MILLIS = 120 * Member.ELECTION_TIMEOUT;

    /** A leader learns of a failed pause up to this much later than its callers notice the pause. */
    private static final int SLACK_MILLIS = 4 * ROUND_MILLIS;

    private final Cluster cluster;
    private final Raft raft;
    private final Build old;
    private final Build edited;
    private final Sickness sickness;
    private int rounds;

    // What the callers have seen, in milliseconds.

    private int paused;
    private int longestPause;

    /** The service that is still owed for the last pause. */
    private int owed;

    private int decidingBeforePause;

    Availability(Cluster cluster) {
        this.cluster = cluster;
        raft = cluster.raft();
        old = cluster.setup().builds().get(0);
        edited = cluster.setup().builds().get(1);
        sickness = cluster.setup().sickness();
    }

    /** All members must run the first build. A quorum of the followers gets the second, and one of them may be sick. */
    void run() {
        Member leader = Objects.requireNonNull(raft.leader());
        List<Member> followers = cluster.members().stream()
                .filter(member -> raft.isVoter(member) && !member.equals(leader))
                .toList();
        int quorum = raft.voterCount() / 2 + 1;
        if (followers.size() < quorum) {
            return;
        }
        Member sick = followers.get(0);
        if (sickness == Sickness.WRONG_DIGEST) {
            keepWrongDigest(leader, sick);
            return;
        }
        cluster.trace("A quorum gets the second build.");
        followers.subList(0, quorum).forEach(Member::shutDown);
        followers.subList(0, quorum).forEach(member -> member.start(edited));
        if (sickness == Sickness.NONE) {
            switchWithSlowDisks();
        } else {
            switchBesideSickMember(sick);
        }
    }

    private boolean isHarmless() {
        return old.rule() == edited.rule();
    }

    private boolean hasSwitched() {
        return raft.committed().deciding() == edited.id() && paused == 0;
    }

    private void switchWithSlowDisks() {
        cluster.trace("Every snapshot is slow.");
        cluster.members().forEach(member -> member.slowDownWrites(SLOW_WRITE_MILLIS));
        Violation.unless(serve(SWITCH_MILLIS, this::hasSwitched), "A healthy quorum of a new build never decides.");
        Violation.unless(
                !isHarmless() || longestPause < Member.ELECTION_TIMEOUT, "A harmless edit pauses for a snapshot.");
        cluster.count(Reached.SWITCH_WITH_SLOW_DISKS);
    }

    private void switchBesideSickMember(Member sick) {
        // The member falls sick at any moment of the switch, but not while it leads, which is a matter for Raft.
        serve(raft.last().index() % 16 * ROUND_MILLIS, () -> false);
        if (raft.isLeader(sick) || hasSwitched()) {
            return;
        }
        cluster.trace("A member of the second build stays sick.");
        sick.fallSick(sickness);
        boolean canSwitch = sickness == Sickness.CANNOT_LEAD || (isHarmless() && sickness != Sickness.STUCK);
        serve(OBSERVED_MILLIS, this::hasSwitched);
        Violation.unless(!canSwitch || hasSwitched(), "A sick member keeps its healthy peers from deciding.");
        Violation.unless(longestPause < 6 * Member.ELECTION_TIMEOUT, "A sick member stops a healthy majority.");
        cluster.countIf(!hasSwitched() && longestPause > Member.ELECTION_TIMEOUT, Reached.SWITCH_GIVEN_UP);
        cluster.count(Reached.SERVED_BESIDE_SICK_MEMBER);
        requireSilence();

        cluster.trace("The member recovers.");
        sick.fallSick(Sickness.NONE);
        owed = 0;
        Violation.unless(serve(SWITCH_MILLIS, this::hasSwitched), "A healthy quorum of a new build never decides.");
    }

    private void keepWrongDigest(Member leader, Member sick) {
        cluster.trace("A member's digests stay wrong.");
        sick.fallSick(Sickness.WRONG_DIGEST);
        leader.step(new Event.ComparisonDue());
        serve(Member.ELECTION_TIMEOUT, () -> false);
        Violation.unless(longestPause == 0, "A sick member stops a healthy majority.");
        requireSilence();
        Violation.unless(sick.rules().cannotCopy(), "A member that cannot answer queries stays ready.");
        cluster.count(Reached.COPYING_GIVEN_UP);

        cluster.trace("The member recovers.");
        sick.fallSick(Sickness.NONE);
        Violation.unless(serve(SWITCH_MILLIS, () -> sick.rules().mayExposeState()), "A member never catches up.");
    }

    /** Calls a command in every round, for at most that long. Returns whether the condition holds. */
    private boolean serve(int millis, BooleanSupplier done) {
        for (int passed = 0; passed < millis; passed += ROUND_MILLIS) {
            Member leader = raft.leader();
            observe(leader != null && leader.rules().mayTakeCommands());
            round(rounds % 2 == 0 ? Call.VOID : Call.RESULT, ROUND_MILLIS);
            if (done.getAsBoolean()) {
                return true;
            }
        }
        return false;
    }

    private void observe(boolean serves) {
        if (serves) {
            boolean failed = paused > 0 && raft.committed().deciding() == decidingBeforePause;
            owed = failed ? 9 * (paused - SLACK_MILLIS) : owed - ROUND_MILLIS;
            paused = 0;
            decidingBeforePause = raft.committed().deciding();
        } else {
            Violation.unless(owed <= 0, "Commands pause again too soon after a switch has failed.");
            paused += ROUND_MILLIS;
            longestPause = Math.max(longestPause, paused);
        }
    }

    /** The commands end. After the members have had their time to notice that, the log must not grow. */
    private void requireSilence() {
        cluster.trace("The cluster is idle.");
        rest();
        int end = raft.last().index();
        rest();
        Violation.unless(raft.last().index() == end, "An idle cluster keeps writing.");
    }

    private void rest() {
        for (int step = 0; step < 3; step++) {
            round(null, Member.HOUR);
            for (int i = 0; i < 12; i++) {
                round(null, ROUND_MILLIS);
            }
        }
    }

    private void round(@Nullable Call call, int millis) {
        cluster.trace("A round in which time passes.");
        cluster.members().stream().filter(Member::isUp).forEach(member -> member.passTime(millis));
        cluster.round(Cluster.EVERYONE, call, rounds++);
    }
}
