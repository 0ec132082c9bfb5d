package com.example.behavior;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Keeps a command or a query running until the program lets it end. It stands for work that takes a while. */
final class Gate {

    private final AtomicInteger arrivals = new AtomicInteger();
    private final CompletableFuture<Boolean> opened = new CompletableFuture<>();

    void pass() {
        arrivals.incrementAndGet();
        opened.copy().completeOnTimeout(false, 2, TimeUnit.MINUTES).join();
    }

    int arrivals() {
        return arrivals.get();
    }

    void open() {
        opened.complete(true);
    }
}
