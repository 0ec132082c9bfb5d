package io.raftify.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.divergence.Divergence;
import io.raftify.replication.encoding.exact.LossReason;
import io.raftify.replication.encoding.exact.Losses;
import io.raftify.replication.encoding.exact.ValueChecks;
import io.raftify.replication.outcome.BusinessExceptions;
import io.raftify.replication.outcome.UnencodableResultException;
import io.raftify.replication.timers.TimerChanges;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Pins the texts by which raftify recognizes a stored outcome. Another release may have written that outcome, so never change one. */
@NullMarked
class StoredTextsTests {

    static final class Login {

        final String user;
        final transient String token;

        Login(String user, String token) {
            this.user = user;
            this.token = token;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Login login && user.equals(login.user) && token.equals(login.token);
        }

        @Override
        public int hashCode() {
            return Objects.hash(user, token);
        }
    }

    @Test
    void lostOrderHasItsReleasedText() {
        String released =
                "a collection would have another order, because a comparator is not serialized or a constructor reorders it; use a List or a LinkedHashMap";
        Losses losses = ValueChecks.lossesOf(List.of(1, 2), List.of(2, 1));

        assertThat(losses.difference()).isEqualTo(released);
        assertThat(losses.has(LossReason.ORDER)).isTrue();
        assertThat(LossReason.ofStored(released)).isEqualTo(LossReason.ORDER);
    }

    @Test
    void lostTransientFieldsHaveTheirReleasedText() {
        Losses losses = ValueChecks.lossesOf(new Login("ann", "secret"), new Login("ann", ""));
        String problem = Objects.requireNonNull(losses.missingContent());

        assertThat(problem)
                .startsWith(
                        "Login keeps its content in transient fields, and would arrive without it; write a converter")
                .endsWith("; or mark a transient field that is not needed @Derived");
        assertThat(losses.has(LossReason.TRANSIENT_FIELDS)).isTrue();
        assertThat(LossReason.ofStored(problem)).isEqualTo(LossReason.TRANSIENT_FIELDS);
    }

    @Test
    void anotherDifferenceHasNeitherReason() {
        String released = "a collection would have another number of elements";
        Losses losses = ValueChecks.lossesOf(List.of(1, 2), List.of(1));

        assertThat(losses.difference()).isEqualTo(released);
        assertThat(losses.has(LossReason.ORDER)).isFalse();
        assertThat(losses.has(LossReason.TRANSIENT_FIELDS)).isFalse();
        assertThat(LossReason.ofStored(released)).isEqualTo(LossReason.OTHER);
    }

    @Test
    void divergenceFromAnsweredCallsHasItsReleasedText() {
        assertThat(Divergence.ANSWERED).isEqualTo("whose results the callers have received");
    }

    @Test
    void exceptionsHaveTheirReleasedTexts() {
        assertThat(BulkImport.REJECTED_BATCH).isEqualTo("A batch of the job '");
        assertThat(BulkImport.OTHER_SOURCE).isEqualTo("its source does not begin with the ");
        assertThat(TimerChanges.NO_HANDLER).isEqualTo("No bean has a @ReplicatedTimer or @LeaderEffect named '");
        assertThat(BusinessExceptions.typeName(new UnencodableResultException("unfit")))
                .isEqualTo("io.raftify.replication.CommandApplication$UnencodableResultException");
    }
}
