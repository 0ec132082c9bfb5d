package io.raftify.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** An implementation that was written against a release, such as a wrapper, has only {@link RaftNode#status()} to answer from. */
class RaftNodeDefaultsTests {

    @Test
    void divergedPeersAreThoseThatAreParkedForADivergence() {
        RaftNode node = withStatus(
                null,
                peer("n2", "the state of member n2 differs from that of n1"),
                peer("n3", "Entry 7 holds an unknown command"),
                peer("n4", null));

        assertThat(node.divergedPeers()).containsExactly("n2");
    }

    @Test
    void redactedFailureOmitsTheMessageOfWhatACommandThrew() {
        assertThat(withStatus("Entry 7 could not be applied: java.lang.Error: secret")
                        .redactedFailure())
                .isEqualTo("Entry 7 could not be applied: java.lang.Error. Its log has the details");
        assertThat(withStatus("The disk failed").redactedFailure()).isEqualTo("The disk failed");
        assertThat(withStatus(null).redactedFailure()).isNull();
    }

    private static PeerStatus peer(String id, @Nullable String parked) {
        return new PeerStatus(id, true, "", true, null, null, null, null, null, null, parked, null, null);
    }

    private static RaftNode withStatus(@Nullable String failure, PeerStatus... peers) {
        NodeStatus status = new NodeStatus(
                "n1",
                "cluster",
                Role.FOLLOWER,
                1,
                null,
                0,
                0,
                0,
                0,
                0,
                0,
                null,
                0,
                true,
                List.of(peers),
                new StorageStatus("memory", "none", null, 1, 0, null),
                failure,
                null);
        return (RaftNode) Proxy.newProxyInstance(
                RaftNode.class.getClassLoader(),
                new Class<?>[] {RaftNode.class},
                (proxy, method, arguments) ->
                        method.isDefault() ? InvocationHandler.invokeDefault(proxy, method, arguments) : status);
    }
}
