package io.raftify.compatibility;

import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.TimeoutException;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import io.raftify.coordination.Lease;
import io.raftify.coordination.RaftLocks;
import io.raftify.coordination.RaftLocksEndpoint;
import io.raftify.replication.PendingTimers;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.http.HttpStatus;
import org.springframework.integration.metadata.ConcurrentMetadataStore;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Uses what came with format level 2: stored maps, timers, effects, locks, ShedLock, the metadata store and Bucket4j. */
@RestController
class Features {

    /** Adds this bean and those that it uses to the ledger application. */
    static final String OPTION = "--spring.profiles.active=features";

    /** Recorded data must not expire before a later release opens it. */
    static final Duration FOREVER = Duration.ofDays(36_500);

    private static final long CAPACITY = 1_000_000;

    private final Ledger ledger;
    private final Orders orders;
    private final PendingTimers timers;
    private final RaftLocks locks;
    private final LockProvider shedLock;
    private final ConcurrentMetadataStore metadata;
    private final ProxyManager<String> buckets;

    /** A client has none. */
    private final ObjectProvider<RaftLocksEndpoint> endpoint;

    Features(BeanFactory beans, ProxyManager<String> buckets) {
        this.ledger = beans.getBean(Ledger.class);
        this.orders = beans.getBean(Orders.class);
        this.timers = beans.getBean(PendingTimers.class);
        this.locks = beans.getBean(RaftLocks.class);
        this.shedLock = beans.getBean(LockProvider.class);
        this.metadata = beans.getBean(ConcurrentMetadataStore.class);
        this.buckets = buckets;
        this.endpoint = beans.getBeanProvider(RaftLocksEndpoint.class);
    }

    /** Can be repeated with the same key; only the bucket counts it again. */
    void use(String key, Duration expiry) {
        orders.place("order-" + key, key, expiry, null);
        tryShedLock(key);
        metadata.putIfAbsent(key, "größe-" + key);
        if (!bucket().tryConsume(1)) {
            throw new IllegalStateException("The bucket is empty");
        }
    }

    /** Takes a lock for good: after a restart, its lease of one day starts again. */
    void hold(String name) {
        orders.fence(tryLock(name, Duration.ofDays(1)).orElseThrow().token(), 0);
    }

    Optional<Lease> tryLock(String name, Duration ttl) {
        try {
            return locks.acquire(name, ttl, Duration.ZERO);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
    }

    boolean tryShedLock(String name) {
        return shedLock.lock(new LockConfiguration(Instant.now(), name, FOREVER, Duration.ZERO))
                .isPresent();
    }

    private Bucket bucket() {
        return buckets.getProxy(
                "quota",
                () -> BucketConfiguration.builder()
                        .addLimit(limit -> limit.capacity(CAPACITY).refillIntervally(CAPACITY, FOREVER))
                        .build());
    }

    long consumedTokens() {
        return CAPACITY - bucket().getAvailableTokens();
    }

    /** Describes the timers, locks and metadata of some keys. */
    List<String> content(List<String> keys) {
        List<String> content = new ArrayList<>();
        for (String key : keys) {
            // Being linearizable, this read also brings the member's timers up to date.
            content.add("metadata " + key + " " + metadata.get(key));
            timers.earliest("orders.expire", PendingTimers.MAX_LISTED).stream()
                    .filter(row -> row.key().equals(key))
                    .forEach(row -> content.add(row.task() + " " + key + " " + row.due() + " " + row.index()));
            JsonNode held = JsonMapper.shared()
                    .valueToTree(endpoint.getObject().locks(key).getBody());
            if (!held.has("locks")) {
                throw new Unavailable(held.toString());
            }
            for (JsonNode lock : held.path("locks")) {
                content.add("raftlocks "
                        + String.join(
                                " ",
                                List.of("type", "name", "member", "token", "acquiredAt", "leaseMillis").stream()
                                        .map(field -> lock.required(field).asString())
                                        .toList()));
            }
        }
        return content;
    }

    @PostMapping("/features/{key}")
    Ledger.Receipt post(@PathVariable String key) {
        use(key, Duration.ofSeconds(2));
        long seenBefore = orders.highestToken();
        tryLock("shared", Duration.ofSeconds(5)).ifPresent(lease -> {
            try (lease) {
                orders.fence(lease.token(), seenBefore);
            }
        });
        return ledger.post(key, BigDecimal.TEN, null);
    }

    @PostMapping("/features/{key}/hold")
    List<String> useAndHold(@PathVariable String key) {
        use(key, FOREVER);
        hold(key);
        return get(key);
    }

    @GetMapping("/features/{key}")
    List<String> get(@PathVariable String key) {
        return content(List.of(key));
    }

    @GetMapping("/features")
    Map<String, Object> totals() {
        return Map.of(
                "orders", orders.all(),
                "staleTokens", orders.staleTokens(),
                "pendingTimers", timers.task("orders.expire").pending(),
                "consumedTokens", consumedTokens());
    }

    @ExceptionHandler({Unavailable.class, TimeoutException.class})
    @ResponseStatus(HttpStatus.SERVICE_UNAVAILABLE)
    String unavailable(RuntimeException failure) {
        return failure.toString();
    }

    private static final class Unavailable extends RuntimeException {

        Unavailable(String message) {
            super(message);
        }
    }
}
