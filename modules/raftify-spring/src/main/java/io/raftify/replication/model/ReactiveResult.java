package io.raftify.replication.model;

import io.raftify.replication.support.CallScope;
import io.raftify.replication.support.SessionPosition;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import reactor.core.publisher.Mono;

/** Converts between futures and a reactive type with at most one value. Use only if Reactor is on the class path. */
public record ReactiveResult(ReactiveAdapter adapter) {

    /** Returns null unless the type is such a reactive type. */
    static @Nullable ReactiveResult of(Class<?> type) {
        ReactiveAdapter adapter = ReactiveAdapterRegistry.getSharedInstance().getAdapter(type);
        return adapter != null && adapter.getReactiveType() == type && !adapter.isMultiValue()
                ? new ReactiveResult(adapter)
                : null;
    }

    static ReactiveResult ofMono() {
        return Objects.requireNonNull(of(Mono.class));
    }

    /** Transforms the value of a {@code Mono}, or returns any other publisher as it is. */
    public @Nullable Object map(@Nullable Object result, UnaryOperator<@Nullable Object> mapper) {
        return result instanceof Mono<?> mono ? mono.mapNotNull(mapper) : result;
    }

    /**
     * Makes the call at each subscription; cancelling does not withdraw it. The subscriber may be on another thread, so the
     * caller's session token and idempotency key are captured now. The subscriber's own token takes precedence.
     */
    public Object defer(Supplier<CompletableFuture<@Nullable Object>> call) {
        SessionPosition session = SessionPosition.current();
        CallScope scope = CallScope.current();
        Callable<CompletableFuture<@Nullable Object>> keyed = () -> CallScope.within(scope, call::get);
        return adapter.fromPublisher(Mono.fromCallable(() ->
                        (session != null && SessionPosition.current() == null ? session.wrap(keyed) : keyed).call())
                .flatMap(future -> Mono.fromFuture(future, true)));
    }

    /** Subscribes to the result. */
    public CompletableFuture<?> toFuture(Object result) {
        return Mono.from(adapter.toPublisher(result)).toFuture();
    }

    /**
     * Subscribes, and returns a future that is complete only if the result completed synchronously. A signal from another
     * thread is ignored even if it comes in time, because it could come too late on another member.
     */
    CompletableFuture<?> evaluate(Object result) {
        Thread subscriber = Thread.currentThread();
        CompletableFuture<?> value = Mono.from(adapter.toPublisher(result))
                .materialize()
                .flatMap(signal -> Thread.currentThread().equals(subscriber) ? Mono.just(signal) : Mono.never())
                .dematerialize()
                .toFuture();
        if (value.isDone()) {
            return value;
        }
        value.cancel(true);
        return new CompletableFuture<>();
    }
}
