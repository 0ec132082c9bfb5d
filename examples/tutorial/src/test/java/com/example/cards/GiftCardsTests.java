package com.example.cards;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.test.ReplicatedBeanTest;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;

@ReplicatedBeanTest(GiftCards.class)
class GiftCardsTests {

    @Test
    void retriedPaymentIsChargedOnce(@Autowired GiftCards cards) {
        cards.issue("c1", 100);

        cards.spend("p1", "c1", 30);
        cards.spend("p1", "c1", 30);

        assertThat(cards.balance("c1")).isEqualTo(70);
    }
}
