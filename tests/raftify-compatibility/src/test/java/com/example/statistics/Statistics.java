package com.example.statistics;

import java.util.concurrent.atomic.AtomicInteger;

/** A counter that no command depends on. */
public class Statistics {

    private final AtomicInteger calls = new AtomicInteger();

    public void count() {
        calls.incrementAndGet();
    }
}
