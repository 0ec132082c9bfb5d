package org.example.limits;

import org.jspecify.annotations.NullMarked;
import org.springframework.context.event.EventListener;

@NullMarked
public class Auditor {
    @EventListener
    void on(String event) {}
}
