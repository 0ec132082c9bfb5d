package io.raftify.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.deployment.Round.Twist;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RoundTests {

    @Test
    void anySixConsecutiveSeedsHaveEveryVisibleEditAndEveryTwist() {
        for (long first = -40; first <= 40; first++) {
            assertThat(sixFrom(first)).extracting(Round::visible).containsAll(Round.VISIBLE);
            assertThat(sixFrom(first)).extracting(Round::twist).contains(Twist.values());
        }
    }

    @Test
    void defaultSeedsLetEachIncidentHitTheLastMemberOfTheDecidingBuild() {
        assertThat(sixFrom(1))
                .filteredOn(round -> round.victim() == Round.LAST)
                .extracting(Round::twist)
                .contains(Twist.OTHER_BUILD, Twist.LOST_MEMBER);
    }

    private static List<Round> sixFrom(long first) {
        return LongStream.range(first, first + 6).mapToObj(Round::of).toList();
    }
}
