package io.raftify.member.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.transport.CallFailure;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The codes and phrases are part of the protocol, so they are spelled out here. */
@NullMarked
class PeerRefusalTests {

    @ParameterizedTest
    @CsvSource({"RECOVERED, [code:recovered]", "OTHER_CLUSTER, [code:other-cluster]", "RESTORED, [code:restored]"})
    void rewordedRefusalIsRecognizedByItsCode(PeerRefusal refusal, String code) {
        assertThat(refusal.withCode("other words")).isEqualTo(code + " other words");
        assertThat(received(code + " other words")).isEqualTo(refusal);
        assertThat(received(code + " n1 belongs to another cluster than n2")).isEqualTo(refusal);
    }

    @Test
    void aRestoreAtStartupAsksForNoRecoveryAndKeepsTheReleasedCode() {
        String sent = PeerRefusal.FINISHING_RESTORE.withCode("n2 has its state from a backup");

        assertThat(sent).contains("[code:restored]");
        assertThat(received(sent)).isEqualTo(PeerRefusal.FINISHING_RESTORE);
        assertThat(PeerRefusal.FINISHING_RESTORE.explain("n2")).doesNotContain("recover", "empty");
    }

    @Test
    void otherFailuresAreNotLasting() {
        assertThat(received("this member is starting")).isNull();
        assertThat(received("[code:of-a-later-version] other words")).isNull();
        assertThat(PeerRefusal.of(new CallFailure(CallFailure.Kind.TIMED_OUT, "[code:restored]")))
                .isNull();
    }

    private static @Nullable PeerRefusal received(String text) {
        return PeerRefusal.of(new CallFailure(CallFailure.Kind.REFUSED, "n2 refused the call: " + text));
    }
}
