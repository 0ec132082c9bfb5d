package io.raftify.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftify.replication.CallsInTestTransactionsTests.Defaults;
import io.raftify.replication.CallsInTransactionsTests.Stock;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** The transaction of a test only cleans up its rows, so the test may call commands inside it. */
@NullMarked
@Transactional
@SpringJUnitConfig({
    ReplicationConfiguration.class,
    ReplicationTestSupport.Member.class,
    Transactions.class,
    Stock.class,
    Defaults.class
})
class CallsInTestTransactionsTests {

    static class Defaults {

        @Bean
        @Primary
        ReplicationSettings defaults() {
            return new ReplicationSettings("n1", Duration.ofMinutes(1), Duration.ofMinutes(1));
        }
    }

    @Test
    void onlyANewTransactionRefusesACommand(@Autowired Stock stock, @Autowired Transactions manager) {
        TransactionTemplate own = new TransactionTemplate(manager);
        own.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);

        stock.take();

        assertThatIllegalStateException().isThrownBy(() -> own.executeWithoutResult(status -> stock.take()));
        assertThat(stock.taken()).isOne();
    }
}
