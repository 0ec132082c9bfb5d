package io.raftify.replication.model;

import io.raftify.annotation.LibraryBean;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.state.BeanState;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Set;

/**
 * A bean that passed every check.
 *
 * @param target the object itself, behind its proxies
 * @param atomicFromLevel5 the commands that do not state {@code atomic}, and so are not atomic at lower format levels
 */
public record ReplicatedBean(
        String name,
        Class<?> type,
        Object target,
        Map<Method, ReplicatedMethod> commands,
        Set<Method> atomicFromLevel5,
        Map<Method, Freshness> queries,
        BeanState state) {

    /** Whether one of the bean's commands is atomic below format level 5 too. */
    public boolean isAlwaysAtomic(ReplicatedMethod command) {
        return command.atomic() && !atomicFromLevel5.contains(command.method());
    }

    public static boolean isLibrary(Class<?> beanClass) {
        return beanClass.isAnnotationPresent(LibraryBean.class);
    }
}
