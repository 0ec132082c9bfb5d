package io.raftify.compatibility;

import io.raftify.annotation.Attempt;
import io.raftify.annotation.LeaderEffect;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.core.env.Environment;

/** Runs the effects of {@link Orders}. */
class Courier {

    /** Makes every attempt fail, so that the effects stay pending. */
    static final String UNAVAILABLE = "--courier.unavailable=true";

    private final Set<String> failedAttempts = ConcurrentHashMap.newKeySet();
    private final Orders orders;
    private final boolean unavailable;

    Courier(Orders orders, Environment environment) {
        this.orders = orders;
        this.unavailable = environment.containsProperty("courier.unavailable");
    }

    @LeaderEffect("orders.deliver")
    void deliver(String key, Attempt attempt) {
        if (unavailable) {
            failedAttempts.add(key + " " + attempt.id());
            throw new IllegalStateException("The courier is unavailable");
        }
        orders.delivered(key, attempt.id());
    }

    /** The key and id of each effect that failed on this member. */
    Set<String> failedAttempts() {
        return Set.copyOf(failedAttempts);
    }
}
