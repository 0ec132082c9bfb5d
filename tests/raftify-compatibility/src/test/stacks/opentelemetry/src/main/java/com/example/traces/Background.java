package com.example.traces;

import io.opentelemetry.api.trace.Span;
import io.raftify.annotation.LeaderEffect;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/** Effects, listeners and the callbacks of leases belong to no caller's trace. */
@Component
public class Background {

    @LeaderEffect("jobs.run")
    public void run(String key) {
        System.out.println("An effect ran " + describeTrace());
    }

    @EventListener
    void added(Jobs.Added event) {
        System.out.println("A listener ran " + describeTrace());
    }

    static void leaseLost() {
        System.out.println("A callback ran " + describeTrace());
    }

    private static String describeTrace() {
        return Span.current().getSpanContext().isValid() ? "in an unrelated trace." : "without a trace.";
    }
}
