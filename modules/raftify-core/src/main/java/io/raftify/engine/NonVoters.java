package io.raftify.engine;

import com.alipay.sofa.jraft.core.BallotBox;
import com.alipay.sofa.jraft.core.NodeImpl;
import java.lang.reflect.Field;

/** Corrects the engine for a member that does not vote when it starts. */
final class NonVoters {

    private NonVoters() {}

    /**
     * With a single voter, the engine takes its whole log as committed at startup, even if that voter is another member. It then ignores the
     * leader's commit index, and applies nothing until the next command. To be called before the first append arrives.
     */
    static void resetCommitIndex(NodeImpl node) {
        try {
            Field ballotBox = NodeImpl.class.getDeclaredField("ballotBox");
            Field commitIndex = BallotBox.class.getDeclaredField("lastCommittedIndex");
            ballotBox.setAccessible(true);
            commitIndex.setAccessible(true);
            commitIndex.setLong(ballotBox.get(node), node.getLastAppliedLogIndex());
        } catch (ReflectiveOperationException anotherEngine) {
            throw new LinkageError("This is not the engine that raftify was built with", anotherEngine);
        }
    }
}
