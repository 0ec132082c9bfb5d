package io.raftify.replication.coroutines;

import java.lang.StackWalker.StackFrame;
import java.util.Iterator;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kotlin.coroutines.Continuation;
import kotlin.coroutines.ContinuationInterceptor;
import kotlin.coroutines.CoroutineContext;
import kotlin.coroutines.EmptyCoroutineContext;
import kotlin.coroutines.intrinsics.IntrinsicsKt;
import kotlin.jvm.functions.Function2;
import org.jspecify.annotations.Nullable;

/**
 * The coroutine context of one run of a command or query, which must end on its thread without suspending.
 *
 * <p>Whether {@code withContext} or {@code delay} really suspends depends on timing, so the result of the function cannot decide
 * that. But each such function reads the context before it schedules anything. This context throws when it is read, which is at the
 * same point on every member, and leaves nothing behind that could run later. Only Spring's proxies may read it, for a nested call.
 */
final class Confinement implements ContinuationInterceptor {

    /** The code between a caller and the context. */
    private static final Pattern RUNTIME =
            Pattern.compile("(kotlinx?|reactor|java|jdk)\\.|" + Pattern.quote(Confinement.class.getName()));

    private static final Pattern PROXY = Pattern.compile("org\\.springframework\\.(aop|core)\\.");
    private static final Set<String> CANCELLATION_CHECKS = Set.of("ensureActive", "isActive");

    private final String name;

    /** Null once the run has ended. */
    private volatile @Nullable Thread runner;

    private boolean triedToSuspend;

    Confinement(String name) {
        this.name = name;
    }

    /** Throws {@link IllegalStateException} if the function tried to suspend, even if it caught the exception for that. */
    @SuppressWarnings("ReferenceEquality")
    @Nullable Object run(SuspendFunctions.Body body) throws Throwable {
        Object returned;
        runner = Thread.currentThread();
        try {
            returned = body.start(new Resumption<Object>(this, result -> {}));
        } finally {
            runner = null;
        }
        if (triedToSuspend || returned == IntrinsicsKt.getCOROUTINE_SUSPENDED()) {
            throw failure();
        }
        return returned;
    }

    private IllegalStateException failure() {
        return new IllegalStateException(name + " tried to suspend, or used its coroutine context. A command or query"
                + " runs to its end under the state lock, so it cannot use delay, yield, withContext, coroutineScope or await."
                + " Wait before or after the call, or in a @LeaderEffect.");
    }

    private boolean isRunning() {
        return Thread.currentThread().equals(runner);
    }

    private void checkReader() {
        if (isRunning() && !StackWalker.getInstance().walk(Confinement::isPermitted)) {
            triedToSuspend = true;
            throw failure();
        }
    }

    private static boolean isPermitted(Stream<StackFrame> stack) {
        for (Iterator<StackFrame> frames = stack.iterator(); frames.hasNext(); ) {
            StackFrame frame = frames.next();
            if (!RUNTIME.matcher(frame.getClassName()).lookingAt()) {
                return PROXY.matcher(frame.getClassName()).lookingAt();
            }
            if (CANCELLATION_CHECKS.contains(frame.getMethodName())) {
                return true;
            }
        }
        return false;
    }

    @Override
    public CoroutineContext.Key<?> getKey() {
        return ContinuationInterceptor.Key;
    }

    @Override
    @SuppressWarnings("unchecked")
    public <E extends Element> @Nullable E get(CoroutineContext.Key<E> key) {
        checkReader();
        return getKey().equals(key) ? (E) this : null;
    }

    @Override
    public <R> R fold(R initial, Function2<? super R, ? super Element, ? extends R> operation) {
        checkReader();
        return operation.invoke(initial, this);
    }

    @Override
    public CoroutineContext plus(CoroutineContext other) {
        checkReader();
        return other.get(ContinuationInterceptor.Key) != null ? other : other.plus(this);
    }

    @Override
    public CoroutineContext minusKey(CoroutineContext.Key<?> key) {
        checkReader();
        return getKey().equals(key) ? EmptyCoroutineContext.INSTANCE : this;
    }

    /** Code that has suspended in a proxy's asynchronous advice never continues. */
    @Override
    public <T> Continuation<T> interceptContinuation(Continuation<? super T> continuation) {
        return new Resumption<>(continuation.getContext(), result -> {
            if (isRunning()) {
                continuation.resumeWith(result);
            }
        });
    }

    @Override
    public void releaseInterceptedContinuation(Continuation<?> continuation) {
        // It holds no resources.
    }

    private record Resumption<T>(CoroutineContext context, Consumer<Object> action) implements Continuation<T> {

        @Override
        public CoroutineContext getContext() {
            return context;
        }

        @Override
        public void resumeWith(Object result) {
            action.accept(result);
        }
    }
}
