package io.raftify.member.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.member.wire.CopyHeader;
import io.raftify.member.wire.CopyHeader.Changes;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@NullMarked
class CopyTrafficTests {

    private final CopyTraffic traffic = new CopyTraffic();

    @BeforeEach
    void copyOneTableWhole() {
        traffic.addWhole(Set.of("copied"));
    }

    @Test
    void unknownChangesOfACopiedTableEndTheRounds() {
        assertThat(endsAt(Map.of("copied", Changes.UNKNOWN, "other", Changes.SOME)))
                .isTrue();
    }

    @Test
    void knownChangesOfACopiedTableAllowARound() {
        assertThat(endsAt(Map.of("copied", Changes.SOME))).isFalse();
        assertThat(endsAt(Map.of("copied", Changes.NONE))).isFalse();
    }

    @Test
    void anotherTableMayBeCopiedWholeForTheFirstTime() {
        assertThat(endsAt(Map.of("copied", Changes.SOME, "other", Changes.UNKNOWN)))
                .isFalse();
    }

    @Test
    void copiedTableThatThePeerHasDroppedAllowsARound() {
        assertThat(endsAt(Map.of("other", Changes.SOME))).isFalse();
    }

    private boolean endsAt(Map<String, Changes> tables) {
        return traffic.needsWholeAgain(
                CopyHeader.newBuilder().putAllTables(tables).build());
    }
}
