package com.alipay.sofa.jraft.core;

import com.alipay.sofa.jraft.Status;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;

/** What a member needs of the engine's elections, and the engine keeps to itself. */
public final class Elections {

    private static final MethodHandle HEARD_LEADER_AT =
            method("updateLastLeaderTimestamp", MethodType.methodType(void.class, long.class));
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
        try {
            HEARD_LEADER_AT.invokeExact(node, Long.MIN_VALUE / 2);
            TIMED_OUT.invokeExact(node);
        } catch (RuntimeException | Error thrown) {
            throw thrown;
        } catch (Throwable impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
