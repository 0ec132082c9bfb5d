package io.raftify.replication.model;

import io.raftify.annotation.LibraryBean;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.state.BeanState;
import java.lang.reflect.Method;
import java.util.Map;

/**
 * A bean that passed every check.
 *
 * @param target the object itself, behind its proxies
 */
public record ReplicatedBean(
        String name,
        Class<?> type,
        Object target,
        Map<Method, ReplicatedMethod> commands,
        Map<Method, Freshness> queries,
        BeanState state) {

    public static boolean isLibrary(Class<?> beanClass) {
        return beanClass.isAnnotationPresent(LibraryBean.class);
    }
}
