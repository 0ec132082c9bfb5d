package io.raftify.compatibility;

import io.raftify.annotation.Deterministic;
import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.StoredMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * The bean whose members disagree in the recordings of {@link DisagreementRecorder}. A baseline has its own copy of these class files,
 * so an edit here affects only later recordings.
 */
class Till {

    @ReplicatedState
    private final StoredMap<String, Long> charges = StoredMap.create();

    @ReplicatedState
    private final Map<String, String> receipts = new TreeMap<>();

    @ReplicatedState
    private long total;

    /** A setting, so a member with another value counts as another build. */
    private final long fee;

    /** Not a setting, because it is volatile. A member with another value diverges. */
    private volatile long surcharge;

    /** The recorder takes the permit to keep a member inside a command. */
    private final Semaphore turnstile = new Semaphore(1);

    Till(long fee) {
        this.fee = fee;
    }

    @ReplicatedCommand("till.charge")
    public long charge(@IdempotencyKey String order) {
        return add(order);
    }

    /** Its result does not show that members differ. */
    @ReplicatedCommand("till.chargeSilently")
    public void chargeSilently(String order) {
        add(order);
    }

    @Deterministic("the recorder makes members differ on purpose")
    private long add(String order) {
        turnstile.acquireUninterruptibly();
        turnstile.release();
        long amount = fee + surcharge;
        charges.put(order, amount);
        total += amount;
        return amount;
    }

    /** Gives each member another number. */
    @ReplicatedCommand("till.issue")
    public String issue(String order) {
        String number = UUID.randomUUID().toString();
        receipts.put(order, number);
        return number;
    }

    @ReplicatedQuery
    public String content() {
        return "charges " + new TreeMap<>(charges) + ", total " + total + ", receipts " + receipts;
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {

        @Bean
        @Deterministic("the members begin with the same fee")
        Till till(@Value("${till.fee}") long fee) {
            return new Till(fee);
        }
    }
}
