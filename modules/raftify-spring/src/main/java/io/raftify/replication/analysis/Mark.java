package io.raftify.replication.analysis;

import io.raftify.annotation.ReadConsistency;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import java.lang.reflect.Method;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.AnnotatedElementUtils;

/**
 * What a method of the bean is declared to be.
 *
 * @param query how fresh a query is; null of a command
 */
record Mark(@Nullable ReplicatedQuery query) {

    static Optional<Mark> of(Method method) {
        if (AnnotatedElementUtils.hasAnnotation(method, ReplicatedCommand.class)) {
            return Optional.of(new Mark(null));
        }
        return Optional.ofNullable(AnnotatedElementUtils.findMergedAnnotation(method, ReplicatedQuery.class))
                .map(Mark::new);
    }

    boolean isCommand() {
        return query == null;
    }

    /** Whether a query promises no less than another one. Of two that are bounded that is only sure if their bounds are the same. */
    boolean isAsFreshAs(Mark other) {
        if (query == null || other.query == null) {
            return false;
        }
        return query.value() == ReadConsistency.BOUNDED && other.query.value() == ReadConsistency.BOUNDED
                ? query.equals(other.query)
                : query.value().compareTo(other.query.value()) <= 0;
    }

    /** For example {@code command} or {@code LOCAL query}. */
    String kind() {
        return query != null ? query.value() + " query" : "command";
    }
}
