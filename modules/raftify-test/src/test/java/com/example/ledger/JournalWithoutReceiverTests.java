package com.example.ledger;

import static io.raftify.test.RaftifyAssertions.assertThatBean;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.test.ReplicatedBeanTest;
import io.raftify.test.TestTime;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;

@Tag("extended")
@ReplicatedBeanTest(
        beans = {Ledger.class, Postings.class},
        properties = "raftify.determinism.check=strict")
class JournalWithoutReceiverTests {

    @Test
    void sliceKeepsTheEntries(@Autowired Ledger ledger, @Autowired Postings postings, @Autowired TestTime time) {
        ledger.transfer(1, 2, 5, null);
        time.awaitTimers();

        assertThat(postings.unsent()).isEqualTo(2);
    }

    @Test
    void commandsAreDeterministic() {
        assertThatBean(Ledger.class)
                .with(Postings.class)
                .isDeterministicUnder(JournalWithoutReceiverTests::transferTwice);
    }

    @Test
    void commandsAreDeterministicBesideAReceiver() {
        BooksReceiver.reset();

        assertThatBean(Ledger.class)
                .with(Postings.class, BooksReceiver.class)
                .isDeterministicUnder(JournalWithoutReceiverTests::transferTwice);
    }

    private static void transferTwice(Ledger ledger) {
        ledger.transfer(1, 2, 5, null);
        ledger.transfer(2, 3, 7, null);
    }
}
