package io.raftify.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.client.Protocol;
import io.raftify.node.DiskFullException;
import io.raftify.node.ExpiredCallException;
import io.raftify.node.IdempotencyKeyReusedException;
import io.raftify.node.NoLeaderException;
import io.raftify.node.NodeStoppedException;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.OverloadedException;
import io.raftify.node.ProposalTooLargeException;
import io.raftify.replication.UnsupportedArgumentException;
import io.raftify.replication.UnsupportedCommandException;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** What a client assumes of a member, whose classes it cannot see. */
@NullMarked
class ProtocolTests {

    /** The last command may exceed the window, and a larger one does not share a stream. */
    private static final int LARGEST_SHARED_CALL = 64 << 10;

    @Test
    void clientsWindowLeavesRoomForQueriesBelowTheMembersLimit() {
        CallStreams.Limits limits = CallStreams.Limits.DEFAULT;

        assertThat(Protocol.MAX_OPEN_COMMANDS).isLessThan(limits.calls());
        assertThat(Protocol.MAX_OPEN_COMMAND_BYTES + LARGEST_SHARED_CALL).isLessThan(limits.bytes());
    }

    @Test
    void typesOfFailuresAreTheNamesThatAMemberSends() {
        Map<String, Class<?>> exceptions = Map.of(
                Protocol.DISK_FULL, DiskFullException.class,
                Protocol.EXPIRED, ExpiredCallException.class,
                Protocol.KEY_REUSED, IdempotencyKeyReusedException.class,
                Protocol.NO_LEADER, NoLeaderException.class,
                Protocol.NODE_STOPPED, NodeStoppedException.class,
                Protocol.OUTCOME_UNKNOWN, OutcomeUnknownException.class,
                Protocol.OVERLOADED, OverloadedException.class,
                Protocol.TOO_LARGE, ProposalTooLargeException.class,
                Protocol.UNSUPPORTED_ARGUMENT, UnsupportedArgumentException.class,
                Protocol.UNSUPPORTED_COMMAND, UnsupportedCommandException.class);

        exceptions.forEach((type, exception) -> assertThat(type).isEqualTo(exception.getSimpleName()));
    }
}
