package io.raftify.replication.call;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.CallKey;
import io.raftify.node.IdempotencyKeyReusedException;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.wire.CommandEnvelope;
import io.raftify.testnode.SingleMemberNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Below format level 4, a key was stored with a digest of the arguments that includes their null fields. */
@NullMarked
class OldKeysTests {

    record Payment(int amount, @Nullable String payer) {}

    static class Till {

        @ReplicatedState
        private int count;

        @ReplicatedCommand("till.pay")
        public int pay(@IdempotencyKey String key, Payment payment) {
            return ++count;
        }
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = "ann")
    void retryMatchesAKeyOfLevelThree(@Nullable String payer) {
        Payment payment = new Payment(5, payer);
        byte[] command = entryOf(payment);
        context(Till.class).run(context -> {
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            Till till = context.getBean(Till.class);
            node.setFormatLevel(3);
            ReplicatedMethod method =
                    context.getBean(ReplicatedBeans.class).commands().iterator().next();
            KeyedCalls withNulls = KeyedCalls.withNulls();
            CallKey old = new CallKey(
                    Objects.requireNonNull(withNulls.name(method, String.class, "old")),
                    method.version(),
                    withNulls.arguments(
                            method.argumentTypes(),
                            new Object[] {"old", payment},
                            CommandEnvelope.parseFrom(command).getPayload().toByteArray()));
            node.propose(command, old, Duration.ofMinutes(1)).join();
            node.setFormatLevel(4);

            assertThat(till.pay("old", payment)).isEqualTo(1);
            assertThatExceptionOfType(IdempotencyKeyReusedException.class)
                    .isThrownBy(() -> till.pay("old", new Payment(6, payer)));
            assertThat(till.pay("new", payment)).isEqualTo(2);
        });
    }

    private static byte[] entryOf(Payment payment) {
        List<byte[]> entries = new ArrayList<>();
        context(Till.class).run(context -> {
            context.getBean(Till.class).pay("old", payment);
            entries.addAll(context.getBean(SingleMemberNode.class).entries());
        });
        return entries.get(0);
    }
}
