package io.raftify.chaos.round;

import java.util.random.RandomGenerator;

/** A fault of one member that a round keeps to its end. The other members have to serve in spite of it. */
@FunctionalInterface
public interface Sickness {

    /** Makes it happen to a member of a healthy cluster. */
    Case begin(RandomGenerator random);

    /** A sickness that has begun. */
    record Case(String victim, Fault.Ongoing fault) {}
}
