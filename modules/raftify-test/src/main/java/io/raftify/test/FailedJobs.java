package io.raftify.test;

import io.raftify.annotation.Derived;
import io.raftify.replication.BulkChange;
import io.raftify.replication.BulkImport;
import io.raftify.replication.BulkProgress;
import io.raftify.replication.StoredMap;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** Searches a value for a bulk job that has failed. A job gets that state after the rollback of its step, which changes the digest. */
final class FailedJobs {

    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Deque<Object> waiting = new ArrayDeque<>();

    private FailedJobs() {}

    static boolean areIn(@Nullable Object value) {
        FailedJobs search = new FailedJobs();
        search.add(value);
        while (!search.waiting.isEmpty()) {
            Object next = search.waiting.remove();
            if (isFailedJob(next)) {
                return true;
            }
            search.addPartsOf(next);
        }
        return false;
    }

    private static boolean isFailedJob(Object value) {
        if (value instanceof BulkChange<?> change) {
            return change.progress().state() == BulkProgress.State.FAILED;
        }
        return value instanceof BulkImport load && load.progress().state() == BulkProgress.State.FAILED;
    }

    /** A stored map holds only serialized copies, so its jobs are never marked. */
    private void add(@Nullable Object value) {
        if (value != null && !(value instanceof StoredMap<?, ?>) && seen.add(value)) {
            waiting.add(value);
        }
    }

    private void addPartsOf(Object value) {
        if (value instanceof Map<?, ?> map) {
            map.keySet().forEach(this::add);
            map.values().forEach(this::add);
        } else if (value instanceof Collection<?> collection) {
            collection.forEach(this::add);
        } else if (value instanceof Object[] array) {
            Arrays.stream(array).forEach(this::add);
        } else if (value instanceof Optional<?> optional) {
            optional.ifPresent(this::add);
        } else if (value instanceof AtomicReference<?> reference) {
            add(reference.get());
        } else {
            ReflectionUtils.doWithFields(value.getClass(), field -> add(field.get(value)), FailedJobs::isReadableState);
        }
    }

    private static boolean isReadableState(Field field) {
        return !Modifier.isStatic(field.getModifiers())
                && !Modifier.isTransient(field.getModifiers())
                && !field.isAnnotationPresent(Derived.class)
                && field.trySetAccessible();
    }
}
