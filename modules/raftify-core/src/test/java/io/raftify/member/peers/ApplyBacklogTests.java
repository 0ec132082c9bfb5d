package io.raftify.member.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.member.wire.MemberReport;
import io.raftify.storage.LogPosition;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class ApplyBacklogTests {

    /** A peer with an empty log reports no last term. Its current term is 6 in each case. */
    @ParameterizedTest
    @CsvSource({"5, 1000, true", "6, 990, true", "5, 990, false", "4, 1010, false", "0, 1000, true", "0, 990, false"})
    void memberDefersOnlyToALogForWhichItCouldVote(long lastTerm, long lastIndex, boolean expected) {
        MemberReport peer = MemberReport.newBuilder()
                .setTerm(6)
                .setLastTerm(lastTerm)
                .setLastIndex(lastIndex)
                .build();

        assertThat(ApplyBacklog.couldVoteFor(peer, new LogPosition(5, 1000))).isEqualTo(expected);
    }
}
