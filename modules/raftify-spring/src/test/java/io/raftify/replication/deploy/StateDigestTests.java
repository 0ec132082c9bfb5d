package io.raftify.replication.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.deploy.StateDigest.Tolerance;
import io.raftify.replication.wire.CommandPart;
import io.raftify.replication.wire.DigestParts;
import io.raftify.replication.wire.FieldPart;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class StateDigestTests {

    private static final long X = 1;
    private static final long Y = 2;
    private static final long INITIAL = 7;

    @Test
    void equalDigestsMatchAcrossARenameAndAnotherLayout() {
        FieldPart.Builder renamed =
                total(5).setName("book.sum").addFormerly("book.total").setLayout(2);

        assertThat(digest(Y, renamed).matches(digest(X, total(5)))).isTrue();
        assertThat(digest(Y, renamed).differences(digest(X, total(6)))).containsExactly("book.sum");
    }

    @Test
    void fieldOfOneBuildDiffersOnceItIsUsed() {
        assertThat(digest(X, total(INITIAL)).matches(digest(Y))).isTrue();
        assertThat(digest(Y).matches(digest(X, total(INITIAL)))).isTrue();
        assertThat(digest(X, total(5)).differences(digest(Y))).containsExactly("book.total");
        assertThat(digest(Y).differences(digest(X, total(5)))).containsExactly("book.total");
    }

    @Test
    void fieldWithoutADigestMatchesOnlyWithinOneBuild() {
        assertThat(digest(X, total(0)).matches(digest(X, total(0)))).isTrue();
        assertThat(digest(Y, total(0)).matches(digest(X, total(0)))).isFalse();
    }

    @Test
    void outcomesMayVaryOnlyWithinOneBuild() {
        StateDigest answered = withOutcome(digest(X, total(5)), 88);

        assertThat(withOutcome(digest(X, total(5)), 80).matches(answered)).isTrue();
        assertThat(withOutcome(digest(Y, total(5)), 88).matches(answered)).isTrue();
        assertThat(withOutcome(digest(Y, total(5)), 80).matches(answered)).isFalse();
    }

    @Test
    void outcomesCountWithinABuildThatHasRunTheCommandsOfAnother() {
        StateDigest copied = withOutcome(digest(Y, total(5)), 88);
        DigestParts computed = withOutcome(digest(Y, total(5)), 80).parts();

        assertThat(new StateDigest(computed, true, Tolerance.NONE).matches(copied))
                .isFalse();
    }

    @Test
    void anotherTypeDiffersAlthoughTheOutcomesAreEqual() {
        StateDigest answered = withOutcome(digest(X, total(5)), 88);
        StateDigest retyped = digest(Y, total(6).setLayout(2));

        assertThat(withOutcome(retyped, 88).matches(answered)).isFalse();
    }

    @Test
    void detailsCountBetweenBuildsOnlyForAMemberThatCanCopy() {
        StateDigest answered = withDetails(X, 30, false);

        assertThat(withDetails(Y, 38, true).matches(answered)).isTrue();
        assertThat(withDetails(Y, 38, true).prefersCopyOf(answered)).isTrue();
        assertThat(withDetails(Y, 30, true).prefersCopyOf(answered)).isFalse();
        assertThat(withDetails(Y, 38, false).prefersCopyOf(answered)).isFalse();
        assertThat(withDetails(X, 38, true).prefersCopyOf(answered)).isFalse();
    }

    @Test
    void sealWithoutDetailsMatchesAny() {
        assertThat(withDetails(Y, 38, true).matches(withOutcome(digest(X), 88))).isTrue();
        assertThat(withDetails(Y, 38, true).prefersCopyOf(withOutcome(digest(X), 88)))
                .isFalse();
    }

    private static StateDigest withDetails(long build, long details, boolean canCopy) {
        DigestParts.Builder parts = withOutcome(digest(build), 88).parts().toBuilder();
        parts.getCommandsBuilder(0).setDetails(details);
        return new StateDigest(parts.build(), false, Tolerance.NONE, canCopy);
    }

    private static FieldPart.Builder total(long digest) {
        return FieldPart.newBuilder()
                .setName("book.total")
                .setLayout(1)
                .setDigest(digest)
                .setInitial(digest == INITIAL);
    }

    private static StateDigest digest(long build, FieldPart.Builder... fields) {
        DigestParts.Builder parts = DigestParts.newBuilder().setBuild(build);
        List.of(fields).forEach(parts::addFields);
        return StateDigest.of(parts.build());
    }

    private static StateDigest withOutcome(StateDigest digest, long sum) {
        return StateDigest.of(digest.parts().toBuilder()
                .addCommands(
                        CommandPart.newBuilder().setCommand("pay".hashCode()).setSum(sum))
                .build());
    }
}
