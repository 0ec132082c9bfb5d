package io.raftify.replication.divergence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import io.raftify.node.StateMachine;
import io.raftify.replication.state.CodeVersion;
import io.raftify.replication.state.FieldForm;
import io.raftify.replication.state.KeyOrders;
import io.raftify.testnode.SingleMemberNode;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerVersionsTests {

    @Test
    void sameBeansWithAnotherSerializationAreAnotherVersion() {
        try (SingleMemberNode member = new SingleMemberNode("n1", mock(StateMachine.class))) {
            PeerVersions versions = new PeerVersions(member);
            versions.announce(version(1), List.of(), KeyOrders.of(List.of()));
            member.announcedBy("same", "code-version", version(1).toBytes());
            member.announcedBy("other", "code-version", version(2).toBytes());

            assertThat(versions.runsOtherCode("same")).isFalse();
            assertThat(versions.runsOtherCode("other")).isTrue();
        }
    }

    private static CodeVersion version(long layout) {
        return new CodeVersion(7, List.of(new FieldForm("bank.accounts", List.of(), layout, 0)));
    }
}
