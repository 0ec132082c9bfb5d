package io.raftify.replication.model;

import io.raftify.replication.ReplicatedBeanException;
import io.raftify.replication.coroutines.SuspendFunctions;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;

/** The bean that is being checked. */
public record CheckedBean(String name, Class<?> type) {

    /**
     * Why the bean cannot be replicated.
     *
     * @param method the one that is to blame; null if it is the bean as a whole
     */
    public ReplicatedBeanException refused(@Nullable Method method, String problem, String remedy) {
        return new ReplicatedBeanException(name, type, method, problem, remedy);
    }

    /** Rejects a suspend function that could not suspend its caller. */
    public void requireCoroutineSupport(Method method) {
        if (SuspendFunctions.isSuspending(method) && !SuspendFunctions.isSupported()) {
            throw refused(
                    method,
                    "The function is 'suspend', but Spring's support for coroutines is not on the class path.",
                    "Add the dependency org.jetbrains.kotlinx:kotlinx-coroutines-reactor, or remove 'suspend'.");
        }
    }
}
