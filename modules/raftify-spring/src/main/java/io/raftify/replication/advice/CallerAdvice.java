package io.raftify.replication.advice;

import io.raftify.internal.EffectCalls;
import io.raftify.replication.model.StateGate;
import io.raftify.replication.model.StateGate.Inside;
import java.lang.reflect.Method;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The rules for advice outside commands. They change no entry, so they hold at every format level. Thread-safe. */
@NullMarked
final class CallerAdvice {

    private final StateGate gate;

    CallerAdvice(StateGate gate) {
        this.gate = gate;
    }

    /** Null if the advice runs as it is declared. */
    @Nullable MethodInterceptor ruleFor(AdviceKind kind, MethodInterceptor advice) {
        return switch (kind) {
            case ASYNC -> call -> isInEffect() && returnsNothing(call.getMethod()) ? call.proceed() : advice.invoke(call);
            default -> null;
        };
    }

    /** A query that the effect calls holds the state lock, so its work must not move to this thread. */
    private boolean isInEffect() {
        return EffectCalls.isMarked() && gate.inside() == Inside.NOTHING;
    }

    /** The caller of such a method can neither wait for it nor learn of its failure. */
    private static boolean returnsNothing(Method method) {
        return method.getReturnType() == void.class
                || method.getReturnType().getName().equals("kotlin.Unit");
    }
}
