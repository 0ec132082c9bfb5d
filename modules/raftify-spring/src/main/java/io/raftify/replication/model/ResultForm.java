package io.raftify.replication.model;

import io.raftify.replication.coroutines.SuspendFunctions;
import io.raftify.replication.state.TypeVariables;
import io.raftify.replication.support.Declarations;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.stream.BaseStream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/**
 * In which form a method hands over its result: the value itself, or a promise of it, which is a {@link CompletableFuture}
 * or a reactive type. Within a proxy, a suspend function has the form of a {@code Mono}.
 *
 * @param method for people
 * @param valueType of what is written, without the promise around it; {@code void.class} if there is no value. With the bean
 *     class's type variables resolved
 * @param isPromise whether a caller gets its result in hand at once, and the value in it later
 * @param reactive null unless the method returns a reactive type
 * @param suspending the method, if it is a suspend function
 */
public record ResultForm(
        String method,
        Type valueType,
        boolean isPromise,
        @Nullable ReactiveResult reactive,
        @Nullable Method suspending) {

    private static final boolean REACTOR_PRESENT =
            ClassUtils.isPresent("reactor.core.publisher.Mono", ResultForm.class.getClassLoader());

    /** The form of a method's result. */
    public static ResultForm of(Method method, Class<?> beanClass) {
        String words = beanClass.getSimpleName() + "." + Declarations.describe(method);
        Type declared = TypeVariables.resolve(SuspendFunctions.resultType(method), beanClass);
        if (SuspendFunctions.isSuspending(method)) {
            ReactiveResult mono = SuspendFunctions.isSupported() ? ReactiveResult.ofMono() : null;
            return new ResultForm(words, declared, mono != null, mono, method);
        }
        ResolvableType type = ResolvableType.forType(declared);
        if (!isPromise(type.toClass())) {
            return new ResultForm(words, declared, false, null, null);
        }
        ReactiveResult reactive = reactiveOf(type.toClass());
        Type value = reactive != null && reactive.adapter().isNoValue()
                ? Void.class
                : type.getGeneric(0).getType();
        return new ResultForm(words, value == Void.class ? void.class : value, true, reactive, null);
    }

    /** Whether a method that returns this hands over a promise. */
    public static boolean isPromise(Class<?> returned) {
        return isFuture(returned) || reactiveOf(returned) != null;
    }

    /** Null unless the type is a supported reactive type. */
    static @Nullable ReactiveResult reactiveOf(Class<?> returned) {
        return REACTOR_PRESENT && !isFuture(returned) ? ReactiveResult.of(returned) : null;
    }

    private static boolean isFuture(Class<?> returned) {
        return returned == CompletableFuture.class || returned == CompletionStage.class;
    }

    /** What keeps a result from reaching its caller in this form, as a clause that names it; empty if nothing. */
    public static Optional<String> problemWith(ResolvableType type) {
        Class<?> raw = type.toClass();
        if (isPromise(raw)) {
            return Optional.empty();
        }
        if (BaseStream.class.isAssignableFrom(raw)) {
            return Optional.of(type + " is read after the method has returned, beside commands that change what it"
                    + " reads; return a collection");
        }
        if (inherits(raw, "kotlinx.coroutines.Job") || inherits(raw, "kotlinx.coroutines.channels.ReceiveChannel")) {
            return Optional.of(type + " delivers its result after the function has returned; declare the function"
                    + " 'suspend', and return the value itself");
        }
        if (isPublisher(raw)) {
            return Optional.of(type + " can deliver several values, but a call has only one result;"
                    + " return a CompletableFuture or a Mono, for example of a list");
        }
        return Future.class.isAssignableFrom(raw) || CompletionStage.class.isAssignableFrom(raw)
                ? Optional.of(type
                        + " is a type of future that raftify cannot create for the caller; return a CompletableFuture")
                : Optional.empty();
    }

    private static boolean isPublisher(Class<?> raw) {
        return Flow.Publisher.class.isAssignableFrom(raw) || inherits(raw, "org.reactivestreams.Publisher");
    }

    private static boolean inherits(Class<?> raw, String optionalType) {
        return Declarations.levels(raw).stream().anyMatch(each -> each.getName().equals(optionalType));
    }

    /** Runs a suspend function to its end, and returns its value. */
    public @Nullable Object callSuspending(Object target, @Nullable Object[] arguments) throws Throwable {
        return SuspendFunctions.callWithoutSuspending(method, Objects.requireNonNull(suspending), target, arguments);
    }

    /**
     * Takes the value out of what the method returned, and throws the exception a promise failed with. Never waits: a
     * command's method must be done when it returns, since what comes later does not come from the log.
     *
     * @throws IllegalStateException if the value is not there yet
     */
    public @Nullable Object settle(@Nullable Object returned) throws Throwable {
        if (!isPromise || suspending != null) {
            return returned;
        }
        if (returned == null) {
            throw new IllegalStateException(method + " returned null instead of a promise. Return a promise of null:"
                    + " CompletableFuture.completedFuture(null) or Mono.empty().");
        }
        CompletableFuture<?> promise =
                reactive != null ? reactive.evaluate(returned) : ((CompletionStage<?>) returned).toCompletableFuture();
        if (!promise.isDone()) {
            throw new IllegalStateException(
                    method + " returned a promise that was not kept yet. A command or query is done"
                            + " when it returns: what it waits for does not come from the log, and would come to each member at"
                            + " another time. Do in the method only what needs no waiting, and return what is there, for example"
                            + " CompletableFuture.completedFuture(value) or Mono.just(value);"
                            + " wait for others before the call or after it.");
        }
        try {
            return promise.join();
        } catch (CompletionException failed) {
            throw failed.getCause() != null ? failed.getCause() : failed;
        }
    }
}
