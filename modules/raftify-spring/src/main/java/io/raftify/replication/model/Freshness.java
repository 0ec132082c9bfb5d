package io.raftify.replication.model;

import io.raftify.annotation.ReadConsistency;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.node.ReadBound;
import io.raftify.replication.ReplicatedBeanException;
import io.raftify.replication.support.DeclaredDuration;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringValueResolver;

/**
 * How fresh a query wants the state.
 *
 * @param bound there with {@link ReadConsistency#BOUNDED}, and only then
 * @param snapshotTimeout null unless the query reads a snapshot of the stored maps
 */
public record Freshness(
        ReadConsistency consistency,
        @Nullable ReadBound bound,
        @Nullable Duration snapshotTimeout) {

    private static final Duration DEFAULT_SNAPSHOT_TIMEOUT = Duration.ofMinutes(10);

    public Freshness(ReadConsistency consistency, @Nullable ReadBound bound) {
        this(consistency, bound, null);
    }

    /**
     * What a method declares.
     *
     * @throws ReplicatedBeanException if that makes no sense
     */
    public static Freshness of(
            CheckedBean bean, Method method, ReplicatedQuery declared, StringValueResolver placeholders) {
        ReadConsistency consistency = declared.value();
        boolean hasEntries = declared.maxLagEntries() >= 0;
        if (consistency != ReadConsistency.BOUNDED) {
            if (!declared.maxLag().isEmpty() || hasEntries) {
                throw bean.refused(
                        method,
                        "The query has a " + (hasEntries ? "maxLagEntries" : "maxLag") + ", which does nothing for a "
                                + consistency + " query.",
                        "Make it @ReplicatedQuery(value = BOUNDED, ...), or remove the bound.");
            }
            return new Freshness(consistency, null, snapshotTimeout(bean, method, declared, placeholders));
        }
        Duration lag;
        try {
            lag = DeclaredDuration.parse(declared.maxLag(), placeholders);
        } catch (IllegalArgumentException wrong) {
            throw bean.refused(
                    method,
                    "The maxLag of the query cannot be used: " + wrong.getMessage() + ".",
                    DeclaredDuration.REMEDY);
        }
        if (lag == null && !hasEntries) {
            throw bean.refused(
                    method,
                    "The query is BOUNDED, but has no bound.",
                    "Say how old the state may be, for example @ReplicatedQuery(value = BOUNDED, maxLag = \"500ms\"), or"
                            + " how many entries it may be behind, with maxLagEntries.");
        }
        return new Freshness(
                consistency,
                new ReadBound(lag, declared.maxLagEntries()),
                snapshotTimeout(bean, method, declared, placeholders));
    }

    private static @Nullable Duration snapshotTimeout(
            CheckedBean bean, Method method, ReplicatedQuery declared, StringValueResolver placeholders) {
        Duration timeout;
        try {
            timeout = DeclaredDuration.parse(declared.snapshotTimeout(), placeholders);
        } catch (IllegalArgumentException wrong) {
            throw bean.refused(
                    method,
                    "The snapshotTimeout of the query cannot be used: " + wrong.getMessage() + ".",
                    DeclaredDuration.REMEDY);
        }
        if (timeout != null && !declared.snapshot()) {
            throw bean.refused(
                    method,
                    "The query has a snapshotTimeout, but reads no snapshot.",
                    "Add snapshot = true, or remove the timeout.");
        }
        return declared.snapshot() ? Objects.requireNonNullElse(timeout, DEFAULT_SNAPSHOT_TIMEOUT) : null;
    }

    /** Whether a query that wants the other may be answered from a state that is as fresh as this. */
    public boolean covers(Freshness other) {
        if (bound != null && other.bound != null) {
            return bound.atLeastAsStrictAs(other.bound);
        }
        // Declared from the strictest on.
        return consistency.compareTo(other.consistency) <= 0;
    }

    /** As a person reads it, for example {@code BOUNDED (500 ms)}. */
    @Override
    public String toString() {
        return consistency + (bound != null ? " (" + bound + ")" : "");
    }
}
