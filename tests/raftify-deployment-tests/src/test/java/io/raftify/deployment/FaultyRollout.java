package io.raftify.deployment;

import io.raftify.deployment.Rollout.Moment;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Rollouts that something disturbs. Each ends when its build decides and all members serve. */
final class FaultyRollout {

    private static final List<Moment> MOMENTS = List.of(Moment.STOPPING, Moment.JOINED, Moment.READY);

    private enum Fault {
        KILL,
        PAUSE,
        PARTITION
    }

    private final LedgerCluster cluster;
    private final Rollout rollout;
    private final Operator operator;
    private final Random random;

    FaultyRollout(LedgerCluster cluster, Traffic traffic, Random random) {
        this.cluster = cluster;
        this.rollout = new Rollout(cluster, traffic);
        this.operator = new Operator(cluster, traffic, random.nextLong());
        this.random = random;
    }

    /** Deploys to those of the members that lack the build, with a fault in every step. The cluster must heal without help. */
    void deploy(Build build, List<Instance> members) {
        deploy(build, members, () -> {});
    }

    /**
     * Deploys to a majority that runs the deciding build. The last member of that build stops before the new one has a majority, so the
     * cluster may ask for it again.
     */
    void deployToDecidingMajority(Build build, List<Instance> members) {
        deploy(build, members, operator::recover);
    }

    private void deploy(Build build, List<Instance> members, Runnable afterFaultAtSwitch) {
        for (Instance member : shuffled(members)) {
            if (member.build().equals(build)) {
                continue;
            }
            operator.noteBuilds();
            Moment planned = pick(MOMENTS);
            boolean switches = rollout.nextStepGivesMajorityTo(build);
            rollout.replace(member, build, moment -> {
                boolean atSwitch = switches && moment == Moment.JOINED;
                if (moment == planned || atSwitch) {
                    injectFault(moment, member);
                }
                if (atSwitch) {
                    afterFaultAtSwitch.run();
                }
            });
        }
        deployWithoutFaults(build, members);
    }

    /** Deploys to all members. The round's incident is the only fault. */
    void deployWithIncident(Build build, Round round) {
        List<Instance> order = shuffled(cluster.members);
        Build previous = order.get(0).build();
        Instance victim = order.get(round.victim());
        rollout.replace(order.get(0), build, moment -> {});
        operator.noteBuilds();
        rollout.replace(order.get(1), build, moment -> {
            if (moment == Moment.JOINED) {
                elapseBriefly();
                cluster.log(round.twist() + " of " + victim + " at " + moment + " of " + order.get(1));
                if (round.twist() == Round.Twist.LOST_MEMBER) {
                    cluster.destroy(victim);
                    operator.recover();
                    operator.replaceLost(victim, build);
                } else {
                    stopBeforeOtherBuild(victim, round);
                    victim.start(victim.build().equals(build) ? previous : build);
                    operator.recover();
                }
                cluster.members.forEach(cluster::awaitReady);
            }
        });
        deployWithoutFaults(build, order);
    }

    /**
     * If the only member with the state crashes and returns with an edit that changes no result, its last writes can change. That is the
     * first gap in docs/guarantees.md, so such a member stops gracefully instead.
     */
    private static void stopBeforeOtherBuild(Instance victim, Round round) {
        if (round.victim() == Round.LAST && round.edits().stream().anyMatch(Edit::isSilent)) {
            victim.drainAndTerminate();
            victim.process.awaitExit();
        } else {
            victim.process.close();
        }
    }

    /** Deploys to those of the members that lack the build, as an incident or its remedy can leave them. */
    void deployWithoutFaults(Build build, List<Instance> members) {
        for (Instance member : members) {
            if (!member.build().equals(build)) {
                rollout.replace(member, build, moment -> {});
            }
        }
        operator.awaitDeciding(build);
        rollout.verifyServing();
    }

    private void injectFault(Moment moment, Instance replaced) {
        List<Instance> candidates = new ArrayList<>(cluster.members);
        if (moment == Moment.STOPPING) {
            candidates.remove(replaced);
        }
        elapseBriefly();
        Instance victim = pick(candidates);
        Fault fault = pick(List.of(Fault.values()));
        int millis = 500 + random.nextInt(4_000);
        cluster.log(fault + " of " + victim + " at " + moment + " of " + replaced + ": "
                + replaced.status().reason());
        switch (fault) {
            case KILL -> {
                victim.process.close();
                // With its previous build, because it may be the only member that has the deciding state.
                victim.start(victim.build());
            }
            case PAUSE -> {
                victim.process.pause();
                elapse(millis);
                victim.process.resume();
            }
            case PARTITION -> {
                cluster.isolated.add(victim.name);
                elapse(millis);
                cluster.isolated.clear();
            }
        }
    }

    /** Mostly short, because the steps of a switch follow each other within milliseconds. */
    private void elapseBriefly() {
        elapse(random.nextInt(1 << (5 + random.nextInt(7))));
    }

    static void elapse(int millis) {
        new CompletableFuture<Boolean>()
                .completeOnTimeout(true, millis, TimeUnit.MILLISECONDS)
                .join();
    }

    List<Instance> shuffled(List<Instance> members) {
        List<Instance> order = new ArrayList<>(members);
        Collections.shuffle(order, random);
        return order;
    }

    private <T> T pick(List<T> options) {
        return options.get(random.nextInt(options.size()));
    }
}
