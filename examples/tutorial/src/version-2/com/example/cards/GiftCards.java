package com.example.cards;

import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import java.util.HashMap;
import java.util.Map;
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
    public int spend(@IdempotencyKey String payment, String card, int amount) {
        int balance = balance(card);
        if (amount <= 0 || amount > balance) {
            throw new IllegalArgumentException("Cannot spend " + amount + " of " + balance);
        }
        balances.put(card, balance - amount);
        return balance - amount;
    }

    @ReplicatedQuery
    public int balance(String card) {
        return balances.getOrDefault(card, 0);
    }

    @ReplicatedState
    private final Map<String, String> owners = new HashMap<>();

    @ReplicatedCommand("cards.register")
    public String register(String card, String owner) {
        owners.putIfAbsent(card, owner);
        return owner(card);
    }

    @ReplicatedQuery
    public String owner(String card) {
        return owners.getOrDefault(card, "nobody");
    }
}
