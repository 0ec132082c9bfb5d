package io.raftify.coordination;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings of the coordination module.
 *
 * @param enabled Whether to register the replicated lock and value tables. Disabling it is the same as removing the module.
 */
@ConfigurationProperties("raftify.coordination")
record CoordinationProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue Registry lockRegistry,
        @DefaultValue Metadata metadataStore,
        @DefaultValue ShedLock shedlock,
        @DefaultValue Buckets bucket4j) {

    /**
     * Spring Integration locks.
     *
     * @param enabled Whether to provide a Spring Integration LockRegistry.
     * @param ttl How long a lock stays taken after its member stops renewing it.
     * @param maxHoldTime How long a thread may hold a lock before it is released. By default, there is no limit.
     */
    record Registry(
            boolean enabled,
            @DefaultValue("30s") Duration ttl,
            @Nullable Duration maxHoldTime) {
        Registry {
            require(LockClient.supports(ttl), "lock-registry.ttl", ttl, "from 1s to 1d");
            require(
                    maxHoldTime == null || maxHoldTime.toSeconds() >= 1,
                    "lock-registry.max-hold-time",
                    maxHoldTime,
                    "at least 1s");
        }
    }

    /**
     * Spring Integration metadata.
     *
     * @param enabled Whether to provide a Spring Integration ConcurrentMetadataStore.
     * @param retention How long an entry is kept after its last write. By default, until it is removed.
     */
    record Metadata(boolean enabled, @Nullable Duration retention) {
        Metadata {
            require(
                    retention == null || retention.toSeconds() >= 1,
                    "metadata-store.retention",
                    retention,
                    "at least 1s");
        }
    }

    /**
     * ShedLock.
     *
     * @param enabled Whether to provide a ShedLock LockProvider.
     */
    record ShedLock(boolean enabled) {}

    /**
     * Bucket4j.
     *
     * @param enabled Whether to provide a Bucket4j ProxyManager.
     * @param keepAfterRefill How long an unused bucket is kept after it has refilled completely.
     */
    record Buckets(boolean enabled, @DefaultValue("10m") Duration keepAfterRefill) {
        Buckets {
            require(
                    keepAfterRefill.toSeconds() >= 1 && keepAfterRefill.toDays() <= 36_500,
                    "bucket4j.keep-after-refill",
                    keepAfterRefill,
                    "from 1s to 36500d");
        }
    }

    private static void require(boolean valid, String property, @Nullable Duration value, String range) {
        if (!valid) {
            throw new IllegalArgumentException(
                    "raftify.coordination." + property + " is " + value + ", but must be " + range + ".");
        }
    }
}
