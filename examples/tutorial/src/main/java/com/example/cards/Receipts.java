package com.example.cards;

import io.raftify.annotation.LeaderEffect;
import java.io.IOException;
import org.springframework.stereotype.Component;

@Component
class Receipts {

    private final GiftCards cards;
    private final Mailer mailer;

    Receipts(GiftCards cards, Mailer mailer) {
        this.cards = cards;
        this.mailer = mailer;
    }

    @LeaderEffect("cards.receipt")
    void send(String id) throws IOException {
        Payment payment = cards.payment(id).orElseThrow();
        mailer.send(cards.owner(payment.card()), "You paid " + payment.amount() + " with card " + payment.card());
    }
}
