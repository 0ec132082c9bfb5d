package io.raftify.replication.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.wire.StatePosition;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

@NullMarked
class SuccessionTests {

    private static final long OLD = 1;
    private static final long NEW = 2;

    @Test
    void stateThatIsVerifiedFurthestCountsAndTheLeaderWinsATie() {
        assertThat(heir(at(10), at(20), OLD)).isEqualTo("peer");
        assertThat(heir(at(20), at(20), OLD)).isEqualTo("self");
    }

    @Test
    void buildThatDecidedLastGoesFirst() {
        assertThat(heir(at(10), at(20).setBuild(OLD), NEW)).isEqualTo("self");
    }

    @Test
    void nobodyIsChosenBesideAVerifiedState() {
        assertThat(heir(at(10), at(Long.MAX_VALUE).setBuild(OLD), NEW)).isNull();
    }

    @Test
    void codeThatDiffersInTheUnverifiedEntriesIsNotChosen() {
        assertThat(heir(at(20), at(10).setStopped(true).setContradictedAt(21), OLD))
                .isNull();
        assertThat(heir(at(20), at(10).setStopped(true).setContradictedAt(20), OLD))
                .isEqualTo("self");
    }

    @Test
    void standbyWithALaterCopyIsNotOverruled() {
        assertThat(heir(at(10), at(20).setStopped(true), OLD)).isNull();
        assertThat(heir(at(20).setStopped(true), at(20), OLD)).isEqualTo("peer");
    }

    private static StatePosition.Builder at(long verified) {
        return StatePosition.newBuilder().setBuild(NEW).setVerified(verified);
    }

    private static @Nullable String heir(StatePosition.Builder self, StatePosition.Builder peer, long lastDecider) {
        return Succession.heir("self", Map.of("self", self.build(), "peer", peer.build()), lastDecider);
    }
}
