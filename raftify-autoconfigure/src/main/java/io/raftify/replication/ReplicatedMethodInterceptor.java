package io.raftify.replication;

import io.raftify.annotation.CommandContext;
import io.raftify.replication.StateGate.Inside;
import io.raftify.replication.stored.RangeMap;
import io.raftify.replication.upgrade.AppliedCommands.Applied;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Decides what a call of a command or query means where it is made: through the log, through a read index, or inline
 * because the caller is itself being applied.
 */
final class ReplicatedMethodInterceptor implements MethodInterceptor {

    private final SingletonSupplier<ReplicatedBeans> beans;
    private final SingletonSupplier<CommandCaller> caller;
    private final SingletonSupplier<QueryCaller> reader;

    /** All of them are looked up at the first call: advice is made before the beans it serves. */
    ReplicatedMethodInterceptor(
            Supplier<ReplicatedBeans> beans, Supplier<CommandCaller> caller, Supplier<QueryCaller> reader) {
        this.beans = SingletonSupplier.of(beans);
        this.caller = SingletonSupplier.of(caller);
        this.reader = SingletonSupplier.of(reader);
    }

    CommandCaller caller() {
        return caller.obtain();
    }

    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        ReplicatedBeans known = beans.obtain();
        if (!known.isReady() && noteEarlyAccess(known, invocation)) {
            return invocation.proceed();
        }
        ReplicatedBeans.Call call = known.call(invocation.getThis(), invocation.getMethod());
        if (call.accessor() != null) {
            // The method itself runs without the lock, because it may block or call commands.
            return known.exits().copyUnderLock(call.accessor(), invocation.proceed());
        }
        if (call.command() != null) {
            CallProgress.markStarted();
        }
        if (call.form().isPromise()) {
            ReactiveResult reactive = call.form().reactive();
            return reactive != null
                    ? reactive.defer(() -> begin(known, call, invocation))
                    : begin(known, call, invocation);
        }
        if (isInline(known, call, invocation)) {
            return inline(known, call, invocation);
        }
        return call.command() != null
                ? caller.obtain().call(call.command(), invocation.getArguments())
                : reader.obtain().call(query(call, invocation), invocation.getMethod(), () -> read(call, invocation));
    }

    /** Returns false for a command or query. */
    private static boolean noteEarlyAccess(ReplicatedBeans known, MethodInvocation invocation) {
        Class<?> type = ClassUtils.getUserClass(BeanCheck.target(Objects.requireNonNull(invocation.getThis())));
        Method own = Declarations.own(invocation.getMethod(), type);
        boolean accessor = !BeanScan.marked(type).contains(own);
        if (accessor) {
            known.exits().calledEarly(type, own);
        }
        return accessor;
    }

    /** Runs the query, while commands wait. */
    private static @Nullable Object read(ReplicatedBeans.Call call, MethodInvocation invocation) throws Throwable {
        Object value = Objects.requireNonNull(call.isolation())
                .run(invocation.getArguments(), () -> call.form().settle(invocation.proceed()));
        if (RangeMap.isView(value instanceof Optional<?> optional ? optional.orElse(null) : value)) {
            throw new IllegalStateException("The query " + ReplicatedBeanException.describe(invocation.getMethod())
                    + " returned a StoredMap or a view of one, which can be read only within the query. Return a copy of the entries that"
                    + " the caller needs, such as List.copyOf(map.subMap(from, to).values()).");
        }
        return value;
    }

    /** For a caller who holds a promise: whatever goes wrong is in it. */
    private CompletableFuture<@Nullable Object> begin(
            ReplicatedBeans known, ReplicatedBeans.Call call, MethodInvocation invocation) {
        try {
            if (isInline(known, call, invocation)) {
                // Unwrapped now: a command that waits for an inner command's promise would block for ever.
                return CompletableFuture.completedFuture(call.form().settle(inline(known, call, invocation)));
            }
            return call.command() != null
                    ? caller.obtain().start(call.command(), invocation.getArguments())
                    : reader.obtain()
                            .start(query(call, invocation), invocation.getMethod(), () -> read(call, invocation));
        } catch (Throwable failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }

    /** Whether the call is part of what its caller is in the middle of; refused where it must be neither that nor new. */
    private static boolean isInline(ReplicatedBeans beans, ReplicatedBeans.Call call, MethodInvocation invocation) {
        StateGate gate = beans.gate();
        Inside inside = gate.inside();
        if (inside == Inside.NOTHING && call.command() != null) {
            CallRules.checkProposal(beans, call.command());
        }
        if (inside == Inside.COMMAND && gate.context() instanceof AppliedContext context) {
            CallRules.checkNested(context.effects().command(), Objects.requireNonNull(invocation.getThis()));
        }
        if (inside == Inside.NOTHING || inside == Inside.COMMAND) {
            return inside == Inside.COMMAND;
        }
        if (call.command() != null) {
            throw new IllegalStateException(
                    "The " + call.command() + " was called inside a query. A query holds commands"
                            + " back until it returns, so the two would wait for each other; make the caller a"
                            + " @ReplicatedCommand, or call the command after the query.");
        }
        Freshness outer = gate.freshness();
        Freshness wanted = query(call, invocation);
        if (outer != null && !outer.covers(wanted)) {
            throw new IllegalStateException("The " + wanted + " query "
                    + ReplicatedBeanException.describe(invocation.getMethod()) + " was called inside a " + outer
                    + " one, whose state may be older; make the outer query at least as strict as the inner one, or the"
                    + " inner one as lax.");
        }
        return true;
    }

    /** A command within a command is part of it, and has its context. */
    private static @Nullable Object inline(
            ReplicatedBeans beans, ReplicatedBeans.Call call, MethodInvocation invocation) throws Throwable {
        ReplicatedMethod command = call.command();
        CommandContext context = beans.gate().context();
        if (command != null && context != null) {
            // What it does stays in the state of its bean.
            beans.appliedCommands().add(Applied.within(command.command(), command.beanName()), context.index());
        }
        if (command != null && command.contextParameter() >= 0) {
            invocation.getArguments()[command.contextParameter()] = context;
        }
        return invocation.proceed();
    }

    private static Freshness query(ReplicatedBeans.Call call, MethodInvocation invocation) {
        Freshness query = call.query();
        if (query == null) {
            throw new IllegalStateException(invocation.getMethod() + " is intercepted, but neither command nor query");
        }
        return query;
    }
}
