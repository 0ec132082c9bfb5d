package io.raftify.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The followers of n2, on a manual clock. A step is 100 ms. */
class SuccessionTests {

    private static final Duration TIMEOUT = Duration.ofMillis(1_600);
    private static final long TERM = 5;

    private long nanos;
    private long storedTerm = TERM;
    private boolean leaderDown;

    private final class Follower {

        final IdleCandidate candidate = new IdleCandidate();
        final LeaderPromise promise;
        final Succession succession;

        Follower(String name, boolean leaseWaived) {
            nanos = 0;
            promise = new LeaderPromise(TIMEOUT, () -> storedTerm, () -> false, peer -> leaderDown, () -> nanos);
            succession = new Succession(name, TIMEOUT, promise, () -> storedTerm, candidate);
            promise.heard("n2", TERM, leaseWaived);
            candidate.lastTerm = TERM;
        }

        /** The milliseconds at which it stands from now on. */
        List<Long> turns() {
            List<Long> turns = new ArrayList<>();
            while (nanos < TIMEOUT.multipliedBy(5).toNanos()) {
                candidate.stoodIn.clear();
                long pause = succession.check(nanos);
                if (!candidate.stoodIn.isEmpty()) {
                    turns.add(TimeUnit.NANOSECONDS.toMillis(nanos));
                }
                nanos += pause;
            }
            return turns;
        }
    }

    @Test
    void votersTakeTurnsAsSoonAsTheLeaderIsDown() {
        leaderDown = true;
        assertThat(new Follower("n1", true).turns()).containsExactly(25L, 225L, 425L, 625L);
        assertThat(new Follower("n3", true).turns()).containsExactly(125L, 325L, 525L, 725L);
        assertThat(new Follower("learner", true).turns()).isEmpty();
    }

    @Test
    void aBusyVoterStandsOnlyAfterTheOthersHadTwoTurns() {
        leaderDown = true;
        Follower busy = new Follower("n1", true);
        busy.candidate.busy = true;
        assertThat(busy.turns()).containsExactly(425L, 625L);
    }

    @Test
    void aSilentLeaderAndALeaseAreAwaitedForOneTimeout() {
        assertThat(new Follower("n1", true).turns()).startsWith(1_625L);
        leaderDown = true;
        assertThat(new Follower("n1", false).turns()).startsWith(1_625L);
    }

    @Test
    void aWaiverShortensNeitherAnEarlierPromiseNorThatOfARestart() {
        leaderDown = true;
        Follower bound = new Follower("n1", false);
        nanos = TIMEOUT.toNanos() / 2;
        bound.promise.heard("n2", TERM, true);
        assertThat(bound.turns()).startsWith(1_625L);

        Follower restarted = new Follower("n1", true);
        restarted.promise.begin(TIMEOUT);
        assertThat(restarted.turns()).startsWith(1_625L);
    }

    @Test
    void nobodyStandsInALaterTerm() {
        leaderDown = true;
        Follower follower = new Follower("n1", true);
        storedTerm++;
        assertThat(follower.turns()).isEmpty();
    }

    @Test
    void ofTwoSimultaneousCandidatesOnlyTheFirstIsSupported() {
        leaderDown = true;
        Succession first = new Follower("n1", true).succession;
        Succession second = new Follower("n3", true).succession;
        assertThat(first.asks()).isTrue();
        assertThat(second.asks()).isTrue();

        assertThat(first.admits("n3", preVote(IdleCandidate.LAST_INDEX))).isFalse();
        assertThat(second.admits("n1", preVote(IdleCandidate.LAST_INDEX))).isTrue();
        assertThat(first.asks()).isTrue();
        assertThat(second.asks()).isFalse();
    }

    @Test
    void aVoterYieldsToALongerLogUntilItsTurnsAreOver() {
        leaderDown = true;
        Follower first = new Follower("n1", true);
        assertThat(first.succession.admits("n3", preVote(IdleCandidate.LAST_INDEX - 1)))
                .isTrue();
        assertThat(first.succession.asks()).isTrue();

        assertThat(first.succession.admits("n3", preVote(IdleCandidate.LAST_INDEX + 1)))
                .isTrue();
        assertThat(first.succession.asks()).isFalse();
        assertThat(first.turns()).isEmpty();
        assertThat(first.succession.asks()).isTrue();
    }

    @Test
    void aVoterYieldsToALaterLastTermWhateverTheLengthOfItsOwnLog() {
        leaderDown = true;
        for (long peerIndex : List.of(IdleCandidate.LAST_INDEX, IdleCandidate.LAST_INDEX - 1)) {
            Follower first = new Follower("n1", true);
            first.candidate.lastTerm = TERM - 1;
            assertThat(first.succession.asks()).isTrue();

            assertThat(first.succession.admits("n3", preVote(peerIndex))).isTrue();
            assertThat(first.succession.asks()).isFalse();
        }
    }

    private static RequestVoteRequest preVote(long lastIndex) {
        return RequestVoteRequest.newBuilder()
                .setTerm(TERM + 1)
                .setLastLogTerm(TERM)
                .setLastLogIndex(lastIndex)
                .setPreVote(true)
                .buildPartial();
    }
}
