package com.alipay.sofa.jraft.core;

import com.alipay.sofa.jraft.Status;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;

/** What a member needs of the engine's elections, and the engine keeps to itself. */
public final class Elections {

    private static final MethodHandle HEARD_LEADER_LONG_AGO = MethodHandles.insertArguments(
            method("updateLastLeaderTimestamp", MethodType.methodType(void.class, long.class)), 1, Long.MIN_VALUE / 2);
    private static final MethodHandle TIMED_OUT = method("handleElectionTimeout", MethodType.methodType(void.class));

    private Elections() {}

    private static MethodHandle method(String name, MethodType type) {
        try {
            return MethodHandles.privateLookupIn(NodeImpl.class, MethodHandles.lookup())
                    .findVirtual(NodeImpl.class, name, type);
        } catch (ReflectiveOperationException anotherEngine) {
            throw new LinkageError("This is not the engine that raftify was built with", anotherEngine);
        }
    }

    /**
     * Lets a member stand for election that was a learner when it started. The engine gives a learner no election timer, and none when it
     * becomes a voter: if all voters but a dead leader were such, none of them would ever stand. To be called on a follower.
     */
    public static void startTimer(NodeImpl node) {
        // The same that a new term does, but in the term that there is.
        node.increaseTermTo(node.getCurrentTerm(), new Status());
    }

    /** Stores the term and becomes a follower in it. Does nothing if the current term is higher. */
    public static void raiseTerm(NodeImpl node, long term) {
        node.increaseTermTo(term, new Status());
    }

    /**
     * Lets a follower that has never heard of a leader ask at once whether it would get votes. The engine counts its own start as if it had
     * heard one then.
     */
    public static void standAtOnce(NodeImpl node) {
        expireLeader(node);
        run(TIMED_OUT, node);
    }

    /** Like {@link #standAtOnce}, for a follower that has lost the leader of this term. Does nothing in another term. */
    public static void standInTerm(NodeImpl node, long term) {
        if (node.getCurrentTerm() == term) {
            standAtOnce(node);
        }
    }

    /** Makes the engine treat its leader as timed out until it hears from it again, so that it grants pre-votes. */
    public static void expireLeader(NodeImpl node) {
        run(HEARD_LEADER_LONG_AGO, node);
    }

    private static void run(MethodHandle method, NodeImpl node) {
        try {
            method.invokeExact(node);
        } catch (RuntimeException | Error thrown) {
            throw thrown;
        } catch (Throwable impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
