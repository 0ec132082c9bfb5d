package io.raftify.engine;

import java.time.Duration;

/** What tests of members have to know of the engine's calls between them. */
public final class EngineFacts {

    public static final int VOTE = MessageKind.VOTE.number();
    public static final int VOTE_AFTER_HAND_OVER = MessageKind.VOTE_AFTER_HAND_OVER.number();
    public static final int APPEND = MessageKind.APPEND.number();
    public static final int TAKE_OVER = MessageKind.TIMEOUT_NOW.number();
    public static final int INSTALL_SNAPSHOT = MessageKind.INSTALL_SNAPSHOT.number();
    public static final int GET_FILE = MessageKind.GET_FILE.number();

    /** How long closing a member waits for its engine. */
    public static final Duration STOP_PATIENCE = JRaftConsensus.STOP_PATIENCE;

    private EngineFacts() {}
}
