package io.raftify.compatibility;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.NullMarked;
import org.springframework.test.util.ReflectionTestUtils;

/** Calls internal methods of a member by their names, because the releases declare them in different types. */
@NullMarked
final class InternalCalls {

    private InternalCalls() {}

    /** Calls the first method on the node, and each further one on the last result. */
    static Object call(Object node, String... methods) {
        Object result = node;
        for (String method : methods) {
            result = requireNonNull(ReflectionTestUtils.invokeMethod(result, method));
        }
        return result;
    }
}
