package com.example.traces;

import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.context.Scope;
import io.raftify.coordination.Lease;
import io.raftify.coordination.RaftLocks;
import io.raftify.node.ProposalRejectedException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Makes overlapping calls, of which every second one has a trace of its own. */
@SpringBootApplication
public class TracesApplication {

    private static final int CALLERS = 8;
    private static final int CALLS = 25;

    private final AtomicInteger traced = new AtomicInteger();
    private final AtomicInteger unrelated = new AtomicInteger();

    public static void main(String[] arguments) {
        SpringApplication.run(TracesApplication.class, arguments);
    }

    @Bean
    CommandLineRunner call(Jobs jobs, RaftLocks locks) {
        return arguments -> {
            open(jobs);
            loseALease(locks);
            List<Thread> callers = IntStream.range(0, CALLERS)
                    .mapToObj(caller -> new Thread(() -> callRepeatedly(jobs)))
                    .toList();
            callers.forEach(Thread::start);
            for (Thread caller : callers) {
                caller.join();
            }
            System.out.println("Result: " + traced + " calls had a trace, and " + unrelated + " stages had another.");
        };
    }

    /** The second callback is registered after the loss, so a thread with a trace hands it over. */
    private static void loseALease(RaftLocks locks) throws InterruptedException {
        Duration minute = Duration.ofMinutes(1);
        Lease lease = locks.acquire("export", minute, minute).orElseThrow();
        CountDownLatch lost = new CountDownLatch(1);
        lease.onLost(lost::countDown);
        lease.limitHoldTime(Duration.ofMillis(1));
        lost.await();
        Span span = GlobalOpenTelemetry.getTracer("test").spanBuilder("export").startSpan();
        try (lease;
                Scope scope = span.makeCurrent()) {
            lease.onLost(Background::leaseLost);
        } finally {
            span.end();
        }
    }

    private void callRepeatedly(Jobs jobs) {
        for (int i = 0; i < CALLS; i++) {
            Span span = GlobalOpenTelemetry.getTracer("test").spanBuilder("call").startSpan();
            try (Scope scope = span.makeCurrent()) {
                callOnce(jobs);
            } finally {
                span.end();
            }
            callOnce(jobs);
        }
    }

    private void callOnce(Jobs jobs) {
        SpanContext caller = Span.current().getSpanContext();
        if (caller.isValid()) {
            traced.incrementAndGet();
        }
        jobs.add(null).thenRun(() -> compareWith(caller)).join();
        jobs.count().thenRun(() -> compareWith(caller)).join();
    }

    private void compareWith(SpanContext caller) {
        if (!Span.current().getSpanContext().getTraceId().equals(caller.getTraceId())) {
            unrelated.incrementAndGet();
        }
    }

    /** A rejected call has no effect. Calls are rejected until all members have started. */
    private static int open(Jobs jobs) throws InterruptedException {
        while (true) {
            try {
                return jobs.open();
            } catch (ProposalRejectedException notYet) {
                Thread.sleep(100);
            }
        }
    }
}
