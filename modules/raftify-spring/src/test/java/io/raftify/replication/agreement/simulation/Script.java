package io.raftify.replication.agreement.simulation;

import io.raftify.replication.agreement.Standing;
import io.raftify.replication.agreement.Wait;
import io.raftify.replication.agreement.simulation.Step.Kind;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Drives a simulated cluster by hand, while the {@link Checker} watches. Members are numbers, and member 0 leads at first. Nothing
 * happens between two calls: the members only work in {@link #settle}, and in the methods that say so.
 */
final class Script {

    private static final int MAX_ROUNDS = 100;

    private final Cluster cluster;
    private final List<Build> builds;

    /** Starts all members with the first build, and settles. The builds must have the ids 1, 2 and 3, in this order. */
    Script(int voters, int learners, Build... builds) {
        this(voters, learners, false, builds);
    }

    /** The same. With {@code hints}, the analysis calls some commands erratic. */
    Script(int voters, int learners, boolean hints, Build... builds) {
        this.builds = List.of(builds);
        cluster = new Cluster(new Setup(voters, learners, this.builds, Setup.Ending.RECOVER, -1, hints), null);
        settle();
    }

    /** Lets all members work until nothing is left to do. */
    void settle() {
        settleWithout(-1);
    }

    /** The same, while one member is too slow to do anything. */
    void settleWithout(int slow) {
        int active = slow < 0 ? Cluster.EVERYONE : Cluster.EVERYONE & ~(1 << slow);
        for (int round = 0; cluster.round(active, null, 0); round++) {
            Violation.unless(round < MAX_ROUNDS, "The cluster does not come to rest.");
        }
    }

    /** Lets all members work in rounds, and stops after the first round in which the condition holds. */
    void workUntil(BooleanSupplier condition) {
        for (int round = 0; !condition.getAsBoolean(); round++) {
            Violation.unless(round < MAX_ROUNDS, "The condition never holds.");
            cluster.round(Cluster.EVERYONE, null, 0);
        }
    }

    void perform(Kind kind, int member, int argument) {
        cluster.perform(new Step(kind, member, argument));
    }

    void perform(Kind kind, int member) {
        perform(kind, member, 0);
    }

    void start(int member, Build build) {
        perform(Kind.START, member, builds.indexOf(build));
    }

    void crash(int... members) {
        for (int member : members) {
            perform(Kind.CRASH, member);
        }
    }

    /** Stops a member gracefully, and settles. */
    void stop(int member) {
        perform(Kind.STOP, member);
        settle();
    }

    /** Stops a member gracefully, starts it with that build, and settles. */
    void redeploy(int member, Build build) {
        perform(Kind.REDEPLOY, member, builds.indexOf(build));
        settle();
    }

    /** Separates these members from the others. Without arguments, it ends the partition. */
    void cutOff(int... members) {
        int side = 0;
        for (int member : members) {
            side |= 1 << member;
        }
        perform(Kind.PARTITION, 0, side);
    }

    /** Has the leader take a command and commit it, but no member applies it yet. Returns its index. */
    int commit(Call call) {
        Violation.unless(member(leader()).rules().mayTakeCommands(), "The leader refuses the command.");
        perform(Kind.COMMAND, 0, call.number());
        int index = cluster.raft().last().index();
        for (int pass = 0; pass < 2; pass++) {
            cluster.members().forEach(member -> cluster.raft().replicate(member, index));
        }
        return index;
    }

    /** Commits a command and settles. Returns its index. */
    int call(Call call) {
        int index = commit(call);
        settle();
        return index;
    }

    /** What a retry or {@code resolve()} gets from that member; null if it does not answer. */
    @Nullable Long resolve(int member, int command) {
        return member(member).resolve(command);
    }

    /** Runs a linearizable query and settles. Returns the state that it has seen; null if the member does not answer. */
    @Nullable State query(int member) {
        int before = member(member).answeredQueries();
        perform(Kind.QUERY, member);
        settle();
        return member(member).answeredQueries() > before ? member(member).lastAnswer() : null;
    }

    /** The integer that a linearizable query shows; null if the member does not answer. */
    @Nullable Long value(int member) {
        State state = query(member);
        return state == null ? null : state.value();
    }

    int leader() {
        return Objects.requireNonNull(cluster.raft().leader()).number();
    }

    Build deciding() {
        return builds.get(cluster.raft().committed().deciding() - 1);
    }

    Wait waitsFor(int member) {
        return member(member).rules().waitsFor();
    }

    Standing standing(int member) {
        return member(member).rules().standing();
    }

    boolean isVoter(int member) {
        return cluster.raft().isVoter(member(member));
    }

    long term() {
        return cluster.raft().last().entry().term();
    }

    long times(Reached situation) {
        return cluster.times(situation);
    }

    Member member(int number) {
        return cluster.members().get(number);
    }
}
