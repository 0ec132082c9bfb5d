package com.example.cards;

import static io.raftify.test.RaftifyAssertions.assertThatBean;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.mockito.Mockito.verify;

import com.example.cards.GiftCards.NewCard;
import io.raftify.test.ReplicatedBeanTest;
import io.raftify.test.TestTime;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

@ReplicatedBeanTest({GiftCards.class, Receipts.class})
class GiftCardsTests {

    @MockitoBean
    Mailer mailer;

    @Test
    void retriedPaymentIsChargedOnce(@Autowired GiftCards cards) {
        cards.issue("c1", 100);

        cards.spend("p1", "c1", 30, null);
        cards.spend("p1", "c1", 30, null);

        assertThat(cards.balance("c1")).isEqualTo(70);
    }

    @Test
    void orderWithAnInvalidCardIssuesNone(@Autowired GiftCards cards) {
        List<NewCard> order = List.of(new NewCard("c2", 100), new NewCard("c3", -1));

        assertThatIllegalArgumentException().isThrownBy(() -> cards.issueAll(order));

        assertThat(cards.balance("c2")).isZero();
    }

    @Test
    void ownerGetsAReceipt(@Autowired GiftCards cards, @Autowired TestTime time) throws IOException {
        cards.issue("c4", 100);
        cards.register("c4", "Ada");

        cards.spend("p2", "c4", 30, null);
        time.awaitTimers();

        verify(mailer).send("Ada", "You paid 30 with card c4");
    }

    @Test
    void closedCardIsEmptyAfterThirtyDays(@Autowired GiftCards cards, @Autowired TestTime time) {
        cards.issue("c5", 100);
        cards.close("notice-1", "c5", null);

        time.advance(Duration.ofDays(30).plusSeconds(5));
        time.awaitTimers();

        assertThat(cards.balance("c5")).isZero();
    }

    @Test
    void commandsAreDeterministic() {
        assertThatBean(GiftCards.class).isDeterministicUnder(cards -> {
            cards.issue("c1", 100);
            cards.spend("p1", "c1", 30, null);
            cards.close("notice-1", "c1", null);
        });
    }
}
