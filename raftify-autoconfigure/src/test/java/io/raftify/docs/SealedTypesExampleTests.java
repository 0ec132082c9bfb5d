package io.raftify.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.ReplicationConfiguration;
import io.raftify.replication.StoredMap;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** The example of the sealed type in docs/types.md. */
@NullMarked
class SealedTypesExampleTests {

    sealed interface Payment permits Card, Transfer {}

    record Card(String number) implements Payment {}

    record Transfer(String iban) implements Payment {}

    sealed interface Receipt {
        record Accepted() implements Receipt {}

        record AlreadyPaid(Payment earlier) implements Receipt {}
    }

    static class Payments {

        @ReplicatedState
        private final StoredMap<Long, Payment> payments = StoredMap.create();

        @ReplicatedCommand("payments.pay")
        public Receipt pay(long order, Payment payment) {
            Payment earlier = payments.putIfAbsent(order, payment);
            return earlier == null ? new Receipt.Accepted() : new Receipt.AlreadyPaid(earlier);
        }
    }

    @Test
    void secondPaymentGetsTheFirstOne() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(AopAutoConfiguration.class))
                .withUserConfiguration(
                        ReplicationConfiguration.class, DocumentedSnippetsTests.Member.class, Payments.class)
                .run(context -> {
                    Payments payments = context.getBean(Payments.class);

                    assertThat(payments.pay(1, new Card("4111"))).isEqualTo(new Receipt.Accepted());
                    assertThat(payments.pay(1, new Transfer("DE02")))
                            .isEqualTo(new Receipt.AlreadyPaid(new Card("4111")));
                });
    }
}
