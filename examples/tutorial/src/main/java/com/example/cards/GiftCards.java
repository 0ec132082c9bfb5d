package com.example.cards;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.replication.StoredMap;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.springframework.stereotype.Component;

@Component
class GiftCards {

    @ReplicatedState
    private final Map<String, Integer> balances = new HashMap<>();

    @ReplicatedCommand("cards.issue")
    public int issue(String card, int amount) {
        if (amount <= 0) {
            throw new IllegalArgumentException("Cannot issue a card of " + amount);
        }
        balances.putIfAbsent(card, amount);
        return balance(card);
    }

    @ReplicatedCommand("cards.spend")
    public int spend(@IdempotencyKey String payment, String card, int amount, CommandContext context) {
        if (payments.containsKey(payment)) {
            throw new IllegalArgumentException("Payment " + payment + " was already made");
        }
        if (amount > 50) {
            throw new IllegalArgumentException("The limit for a payment is 50");
        }
        int balance = balance(card);
        if (amount <= 0 || amount > balance) {
            throw new IllegalArgumentException("Cannot spend " + amount + " of " + balance);
        }
        if (holders.containsKey(card)) {
            context.schedule("cards.receipt", payment, Duration.ZERO);
        }
        payments.put(payment, new Payment(card, amount));
        balances.put(card, balance - amount);
        return balance - amount;
    }

    @ReplicatedQuery
    public int balance(String card) {
        return balances.getOrDefault(card, 0);
    }

    @ReplicatedState(formerly = "owners")
    private final Map<String, String> holders = new HashMap<>();

    @ReplicatedCommand("cards.register")
    public String register(String card, String owner) {
        holders.putIfAbsent(card, owner);
        return owner(card);
    }

    @ReplicatedQuery
    public String owner(String card) {
        return holders.getOrDefault(card, "nobody");
    }

    record NewCard(String card, int amount) {}

    @ReplicatedCommand("cards.issue-all")
    public void issueAll(List<NewCard> order) {
        order.forEach(item -> issue(item.card(), item.amount()));
    }

    @ReplicatedCommand("cards.issue-valid")
    public void issueValid(List<NewCard> order) {
        issueAll(order.stream().filter(GiftCards::isValid).toList());
    }

    private static boolean isValid(NewCard item) {
        return item.amount() > 0;
    }

    @ReplicatedState
    private final StoredMap<String, Payment> payments = StoredMap.create();

    @ReplicatedQuery
    public Optional<Payment> payment(String id) {
        return Optional.ofNullable(payments.get(id));
    }

    @ReplicatedCommand("cards.close")
    public Instant close(@IdempotencyKey String notice, String card, CommandContext context) {
        Instant end = context.time().plus(Duration.ofDays(30));
        context.scheduleAt("cards.expire", card, end.plusSeconds(5));
        return end;
    }

    @ReplicatedTimer("cards.expire")
    void expire(String card) {
        balances.replace(card, 0);
    }
}
