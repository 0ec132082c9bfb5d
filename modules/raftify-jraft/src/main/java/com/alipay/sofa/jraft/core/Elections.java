package com.alipay.sofa.jraft.core;

import com.alipay.sofa.jraft.Status;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.invoke.VarHandle;

/** What a member needs of the engine's elections, and the engine keeps to itself. */
public final class Elections {

    private static final long LONG_AGO = Long.MIN_VALUE / 2;
    private static final VarHandle LEADER_HEARD_AT;
    private static final MethodHandle TIMED_OUT;

    static {
        try {
            MethodHandles.Lookup engine = MethodHandles.privateLookupIn(NodeImpl.class, MethodHandles.lookup());
            LEADER_HEARD_AT = engine.findVarHandle(NodeImpl.class, "lastLeaderTimestamp", long.class);
            TIMED_OUT = engine.findVirtual(NodeImpl.class, "handleElectionTimeout", MethodType.methodType(void.class));
        } catch (ReflectiveOperationException anotherEngine) {
            throw new LinkageError("This is not the engine that raftify was built with", anotherEngine);
        }
    }

    private Elections() {}

    /**
     * Lets a member stand for election that was a learner when it started. The engine gives a learner no election timer, and none when it
     * becomes a voter: if all voters but a dead leader were such, none of them would ever stand. To be called on a follower.
     */
    public static void startTimer(NodeImpl node) {
        // The same that a new term does, but in the term that there is.
        node.increaseTermTo(node.getCurrentTerm(), new Status());
    }

    /** Returns the term in memory. It is higher than the stored term if the disk has failed to store it. */
    public static long currentTerm(NodeImpl node) {
        return node.getCurrentTerm();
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
        checkTimeout(node);
    }

    /** Like {@link #standAtOnce}, for a follower that has lost the leader of this term. Does nothing in another term. */
    public static void standInTerm(NodeImpl node, long term) {
        if (node.getCurrentTerm() == term) {
            standAtOnce(node);
        }
    }

    /** Makes the engine treat its leader as timed out until it hears from it again, so that it grants pre-votes. */
    public static void expireLeader(NodeImpl node) {
        LEADER_HEARD_AT.setVolatile(node, LONG_AGO);
    }

    /**
     * Ends the unlimited lease of an only voter that has stepped down while it was adding a second voter. The engine renews that lease
     * for the old voters just after it has stepped down, so the member would never stand for election again. To be called on a
     * follower.
     */
    public static void endUnlimitedLease(NodeImpl node) {
        LEADER_HEARD_AT.compareAndSet(node, Long.MAX_VALUE, LONG_AGO);
    }

    /** Runs the check of the election timer. A follower forgets a leader that has been silent for an election timeout. */
    public static void checkTimeout(NodeImpl node) {
        try {
            TIMED_OUT.invokeExact(node);
        } catch (RuntimeException | Error thrown) {
            throw thrown;
        } catch (Throwable impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
