package io.raftify.replication.divergence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftify.node.ReadUnavailableException;
import io.raftify.replication.divergence.Verification.Standing;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The notes of a leader, and what a follower concludes from them. */
@NullMarked
class AnswersTests {

    private static final long SEED = Long.getLong("raftify.test.seed", 1);
    private static final long OK = 1L << 32;
    private static final long OTHER_VALUE = OK + 1;
    private static final long OTHER_TYPE = 3L << 32;
    private static final long TERM = 1;

    private final Member leader = new Member(1).leading(TERM);
    private long index;

    @Test
    void sameBuildWithTheSameResultsHasNoDoubt() {
        Member follower = new Member(1);

        command(follower, OK, OK);
        assertThat(follower.verification.standing().checked()).isZero();
        command(follower, Answers.THREW, Answers.THREW);
        note(follower);

        assertThat(follower.verification.standing()).isEqualTo(Standing.FULL);
        assertThat(follower.leading(2).answers.refusal(2)).isNull();
    }

    @Test
    void anotherBuildReadsOnceItsResultsMatchButLeadsOnlyAfterADigest() {
        Member follower = new Member(2);

        command(follower, OK, OTHER_TYPE);
        assertThat(follower.mayRead()).isFalse();
        note(follower);

        assertThat(follower.mayRead()).isTrue();
        assertThat(follower.leading(2).answers.refusal(2)).isEqualTo("unverified");
        follower.verification.matched(Standing.FULL.at(1));
        assertThat(follower.answers.refusal(2)).isNull();
    }

    @Test
    void newLeaderWaitsForEarlierTermsOnlyIfAnotherBuildMayHaveDecidedThem() {
        Member same = new Member(1);
        Member other = new Member(2);

        note(same);
        note(other);

        assertThat(same.answers.refusal(2)).isNull();
        assertThat(other.answers.refusal(2)).contains("still applying");
        assertThat(other.leading(2).answers.refusal(2)).isNull();
    }

    @Test
    void anotherOutcomeStopsReadsButOnlyAnExceptionOnOneSideMakesTheStateSuspect() {
        Member follower = new Member(1);

        command(follower, OK, OTHER_VALUE);
        note(follower);
        assertThat(follower.verification.standing().verified()).isZero();
        assertThat(follower.mayRead()).isFalse();
        assertThat(follower.verification.isSuspect()).isFalse();

        command(follower, OK, Answers.THREW);
        note(follower);
        assertThat(follower.mayRead()).isFalse();
        assertThat(follower.verification.isSuspect()).isTrue();
        assertThat(follower.verification.mismatch()).contains("'pay' at entry 1");
    }

    @Test
    void valuesThatVariedWithoutAnotherStateAreIgnoredButExceptionsAreNot() {
        Member follower = new Member(1);
        command(follower, OK, OTHER_VALUE);
        note(follower);
        follower.verification.matched(Standing.FULL.at(1));

        command(follower, OK, OTHER_VALUE);
        note(follower);
        assertThat(follower.verification.standing()).isEqualTo(Standing.FULL);

        command(follower, OK, Answers.THREW);
        note(follower);
        assertThat(follower.verification.isSuspect()).isTrue();
    }

    @Test
    void erraticCommandStopsReadsUntilItHasOnceHadTheLeadersEffect() throws IOException {
        Member follower = new Member(1);
        leader.answers.distrust(Map.of("pay", Answers.Distrust.UNTIL_TRIED));
        follower.answers.distrust(Map.of("pay", Answers.Distrust.UNTIL_TRIED));
        command(follower, OK, OK);
        command(follower, OK, OK);
        note(follower);
        Member copy = new Member(1);
        copy.verification.restore(ByteBuffer.wrap(stored(follower)));

        assertThat(leader.mayRead()).isTrue();
        assertThat(follower.mayRead()).isFalse();
        assertThat(copy.mayRead()).isFalse();

        follower.verification.matched(Standing.FULL.at(1));
        command(follower, OK, OK);
        assertThat(follower.mayRead()).isTrue();

        command(follower, OK, OTHER_VALUE);
        note(follower);
        assertThat(follower.mayRead()).isFalse();
    }

    @Test
    void peerThatHasNotComparedItsOwnResultDoesNotExcuseAMismatch() {
        Member follower = new Member(1);
        command(follower, OK, Answers.THREW);
        note(follower);

        follower.verification.matched(new Standing(1, 0));
        assertThat(follower.verification.isSuspect()).isTrue();

        follower.verification.matched(new Standing(1, 1));
        assertThat(follower.verification.isSuspect()).isFalse();
    }

    @Test
    void resultThatTheLeaderNeverSentStaysInDoubt() {
        Member follower = new Member(2);
        command(follower, OK, OK);

        follower.answers.received(TERM + 1, new Member(2).answers.next(1_000), false);

        assertThat(follower.mayRead()).isFalse();
    }

    @Test
    void leaderOfAnEarlierReleaseCausesNoDoubt() {
        Member follower = new Member(2);

        follower.apply(TERM, new byte[0], 1, OK);

        assertThat(follower.verification.standing()).isEqualTo(Standing.FULL);
    }

    @Test
    void snapshotKeepsADoubtAndIsUnchangedWithoutOne() throws IOException {
        Member follower = new Member(2);
        assertThat(stored(follower)).isEmpty();
        command(follower, OK, OK);

        Member restarted = new Member(2);
        restarted.verification.restore(ByteBuffer.wrap(Arrays.copyOf(stored(follower), Verification.STORED_BYTES)));

        assertThat(restarted.mayRead()).isFalse();
        restarted.verification.matched(Standing.FULL.at(1));
        assertThat(restarted.mayRead()).isTrue();
    }

    @Test
    void ownRecordVerifiesAReplayOnlyIfTheDecidingBuildWroteIt() {
        Member follower = new Member(2);

        command(follower, OK, OK);
        follower.answers.matchedRecord(1, 1, false);
        assertThat(follower.verification.isSuspect()).isFalse();

        command(follower, OK, OK);
        follower.answers.matchedRecord(2, 2, false);
        command(follower, OK, OK);
        follower.answers.matchedRecord(3, 1, false);
        assertThat(follower.verification.standing().verified()).isEqualTo(1);
    }

    @Test
    void unreadableNoteIsIgnored() {
        Random random = new Random(SEED);
        System.out.println("Seed " + SEED);
        Member follower = new Member(1);
        for (int round = 0; round < 10_000; round++) {
            byte[] note = new byte[random.nextInt(40)];
            random.nextBytes(note);
            follower.answers.received(TERM, note, false);
        }
        assertThat(follower.verification.standing()).isEqualTo(Standing.FULL);
    }

    /** The leader applies with a random lag, and notes have random sizes. */
    @Test
    void followerNeverReadsAResultThatDiffersAndReadsAllThatDoNot() {
        System.out.println("Seed " + SEED);
        for (int round = 0; round < 300; round++) {
            Random random = new Random(SEED + round);
            Member deciding = new Member(1).leading(TERM);
            Member follower = new Member(2);
            int wrong = 1 + random.nextInt(120);
            List<byte[]> log = new ArrayList<>();
            int applied = 0;
            while (log.size() < 80) {
                int size = 46 + random.nextInt(200);
                log.add(deciding.answers.next(size));
                assertThat(log.get(log.size() - 1)).hasSizeLessThanOrEqualTo(size);
                follower.apply(TERM, log.get(log.size() - 1), log.size(), log.size() == wrong ? OTHER_VALUE : OK);
                for (int until = random.nextInt(4) == 0 ? log.size() : 0; applied < until; applied++) {
                    deciding.apply(TERM, log.get(applied), applied + 1, OK);
                }
            }
            for (; applied < log.size(); applied++) {
                deciding.apply(TERM, log.get(applied), applied + 1, OK);
            }
            while (deciding.answers.hasUnsentResults()) {
                assertThat(follower.mayRead()).as("round %d", round).isFalse();
                follower.answers.received(TERM, deciding.answers.next(100), false);
            }
            assertThat(follower.mayRead()).as("round %d", round).isEqualTo(wrong > log.size());
        }
    }

    private void command(Member follower, long onLeader, long onFollower) {
        byte[] note = leader.answers.next(1_000);
        leader.apply(TERM, note, ++index, onLeader);
        follower.apply(TERM, note, index, onFollower);
    }

    private void note(Member follower) {
        follower.answers.received(TERM, leader.answers.next(1_000), false);
    }

    private static byte[] stored(Member member) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        member.verification.write(new DataOutputStream(bytes), false);
        return bytes.toByteArray();
    }

    @Test
    void waitingQueryEndsWhenTheMemberDiverges() {
        Member follower = new Member(2);
        command(follower, OK, OK);

        assertThatExceptionOfType(ReadUnavailableException.class)
                .isThrownBy(() -> follower.verification.awaitConfirmation(Duration.ofDays(1), () -> "it differs"))
                .withMessageContaining("it differs");
    }

    private static final class Member {

        final Verification verification = new Verification();
        final Answers answers = new Answers(verification);

        Member(long build) {
            answers.activate(build, new QuietPeers());
        }

        Member leading(long term) {
            answers.leads(term);
            return this;
        }

        void apply(long term, byte[] note, long index, long result) {
            answers.received(term, note, false);
            answers.applying(index);
            answers.running(index, "pay");
            answers.applied(index, "pay", result);
        }

        boolean mayRead() {
            try {
                verification.awaitConfirmation(Duration.ZERO, () -> null);
                return true;
            } catch (ReadUnavailableException unconfirmed) {
                return false;
            }
        }
    }
}
