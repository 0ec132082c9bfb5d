package io.raftify.replication.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftify.replication.wire.BusinessException;
import io.raftify.replication.wire.CommandOutcome;
import io.raftify.replication.wire.DigestParts;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.dataformat.cbor.CBORMapper;

@NullMarked
class RunningHashTests {

    private static final CBORMapper CBOR = new CBORMapper();

    record Split(int mine, int yours) {}

    record NotedSplit(@Nullable String note, int yours, int mine) {}

    @Test
    void everyValueCountsInItsPosition() {
        assertThat(hashOf(result(new Split(30, 70))))
                .isEqualTo(hashOf(result(new Split(30, 70))))
                .isNotEqualTo(hashOf(result(new Split(70, 30))));
        assertThat(hashOf(result(List.of(30, 70)))).isNotEqualTo(hashOf(result(List.of(70, 30))));
    }

    /** Logs, snapshots and replay records of preview 6 hold these hashes. */
    @Test
    void resultsKeepTheirReleasedHashes() {
        List<Object> mixed = List.of(30, 0.5, "text", true, new byte[] {1, -2}, new BigDecimal("1.10"));

        assertThat(ResultHash.of(result(258))).isEqualTo(-2965273383809253268L);
        assertThat(ResultHash.of(result(mixed))).isEqualTo(-4927297693200301504L);
        assertThat(ResultHash.of(result(Map.of("fee", -3)))).isEqualTo(-6416567090074452128L);
        assertThat(ResultHash.of(result("é"))).isEqualTo(-8612007150166203950L);
    }

    @Test
    void missingFieldEqualsNull() {
        assertThat(hashOf(result(new Split(30, 70))))
                .isEqualTo(hashOf(result(new NotedSplit(null, 70, 30))))
                .isNotEqualTo(hashOf(result(new NotedSplit(null, 71, 30))))
                .isNotEqualTo(hashOf(result(new NotedSplit("", 70, 30))));
    }

    @Test
    void typeOfAnExceptionCountsButNotItsText() {
        assertThat(hashOf(thrown("Refused", "too much")))
                .isEqualTo(hashOf(thrown("Refused", "far too much")))
                .isNotEqualTo(hashOf(thrown("Overdrawn", "too much")));
    }

    @Test
    void memberWhoseResultVariesContinuesFromTheSeal() {
        RunningHash leader = new RunningHash();
        RunningHash follower = new RunningHash();
        add(leader, 1, result(1_000));
        add(follower, 1, result(1_001));
        assertThat(follower.total()).isNotEqualTo(leader.total());

        follower.correct(partsOf(follower), partsOf(leader));
        List.of(leader, follower).forEach(hash -> hash.exclude(List.of("pay".hashCode())));
        add(leader, 2, result(2_000));
        add(follower, 2, result(2_002));
        assertThat(follower.total()).isEqualTo(leader.total());

        add(leader, 3, result(3_000));
        add(follower, 3, thrown("Refused", ""));
        assertThat(follower.total()).isNotEqualTo(leader.total());
    }

    @Test
    void fieldsOfAnExceptionAndOfItsCauseCountOnlyAsDetails() {
        assertThat(hashOf(declined(30))).isEqualTo(hashOf(declined(38)));
        assertThat(detailsOf(declined(30))).isEqualTo(detailsOf(declined(30))).isNotEqualTo(detailsOf(declined(38)));
        assertThat(detailsOf(declined(null))).isEqualTo(detailsOf(thrown("Declined", "too much")));
        assertThat(detailsOf(causedBy(declined(30)))).isNotEqualTo(detailsOf(causedBy(declined(38))));
    }

    private static long detailsOf(CommandOutcome outcome) {
        RunningHash hash = new RunningHash();
        add(hash, 1, outcome);
        return hash.parts().get(0).getDetails();
    }

    private static CommandOutcome declined(@Nullable Integer missing) {
        CommandOutcome.Builder outcome = thrown("Declined", "").toBuilder();
        outcome.getExceptionBuilder().putFields("missing", ByteString.copyFrom(CBOR.writeValueAsBytes(missing)));
        return outcome.build();
    }

    private static CommandOutcome causedBy(CommandOutcome cause) {
        CommandOutcome.Builder outcome = thrown("Failed", "").toBuilder();
        outcome.getExceptionBuilder().setCause(cause.getException());
        return outcome.build();
    }

    private static DigestParts partsOf(RunningHash hash) {
        return DigestParts.newBuilder().addAllCommands(hash.parts()).build();
    }

    private static long hashOf(CommandOutcome outcome) {
        RunningHash hash = new RunningHash();
        add(hash, 1, outcome);
        return hash.total();
    }

    private static CommandOutcome result(Object value) {
        return CommandOutcome.newBuilder()
                .setCommand("pay")
                .setCodec("cbor")
                .setValue(ByteString.copyFrom(CBOR.writeValueAsBytes(value)))
                .build();
    }

    private static CommandOutcome thrown(String type, String message) {
        return CommandOutcome.newBuilder()
                .setCommand("pay")
                .setException(BusinessException.newBuilder().setType(type).setMessage(message))
                .build();
    }

    private static void add(RunningHash hash, long index, CommandOutcome outcome) {
        hash.add(index, outcome, ResultHash.of(outcome), true, 0);
    }
}
