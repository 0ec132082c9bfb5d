package io.raftify.replication.advice;

import io.raftify.replication.model.StateGate;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Method;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

/** A call that runs other code when its advice proceeds. */
record ReplacedInvocation(MethodInvocation call, StateGate.Reading<Throwable> body) implements MethodInvocation {

    @Override
    public @Nullable Object proceed() throws Throwable {
        return body.run();
    }

    @Override
    public Method getMethod() {
        return call.getMethod();
    }

    @Override
    public @Nullable Object[] getArguments() {
        return call.getArguments();
    }

    @Override
    public @Nullable Object getThis() {
        return call.getThis();
    }

    @Override
    public AccessibleObject getStaticPart() {
        return call.getStaticPart();
    }
}
