package com.example.cards;

import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

@RestController
record CardController(GiftCards cards) {

    @PutMapping("/cards/{card}")
    int issue(@PathVariable String card, @RequestParam int amount) {
        return cards.issue(card, amount);
    }

    @PutMapping("/cards/{card}/payments/{payment}")
    int spend(@PathVariable String card, @PathVariable String payment, @RequestParam int amount) {
        return cards.spend(payment, card, amount, null);
    }

    @GetMapping("/cards/{card}")
    int balance(@PathVariable String card) {
        return cards.balance(card);
    }

    @ExceptionHandler
    @ResponseStatus(HttpStatus.CONFLICT)
    String rejected(IllegalArgumentException e) {
        return String.valueOf(e.getMessage());
    }

    @PutMapping("/cards/{card}/owner")
    String register(@PathVariable String card, @RequestParam String name) {
        return cards.register(card, name);
    }

    @GetMapping("/cards/{card}/owner")
    String owner(@PathVariable String card) {
        return cards.owner(card);
    }
}
