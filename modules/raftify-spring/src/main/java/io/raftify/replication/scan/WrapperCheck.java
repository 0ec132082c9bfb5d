package io.raftify.replication.scan;

import io.raftify.node.StateMachine;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/**
 * Checks a state machine that wraps that of the replicated beans. A method that the wrapper inherits from the interface would switch a
 * protection off, such as the comparison of the members' states.
 */
@NullMarked
public final class WrapperCheck {

    private WrapperCheck() {}

    /**
     * Returns normally if the member runs the beans' own state machine, or a wrapper that forwards every method.
     *
     * @param ofMember null if the member is a mock
     * @throws IllegalStateException otherwise
     */
    public static void check(@Nullable StateMachine ofMember, StateMachine ofBeans) {
        if (ofMember == null || ofMember.equals(ofBeans)) {
            return;
        }
        List<String> missing = Arrays.stream(StateMachine.class.getMethods())
                .filter(method -> isInherited(ofMember, method))
                .map(Method::getName)
                .sorted()
                .toList();
        if (!missing.isEmpty()) {
            throw refusal(ofMember, "it does not override " + String.join(", ", missing));
        }
        if (!Objects.equals(ofMember.standby(), ofBeans.standby())) {
            throw refusal(ofMember, "its method standby() does not return that of the ReplicatedStateMachine");
        }
    }

    private static boolean isInherited(StateMachine wrapper, Method method) {
        Method implementation = ClassUtils.getMethod(wrapper.getClass(), method.getName(), method.getParameterTypes());
        return implementation.getDeclaringClass() == StateMachine.class;
    }

    private static IllegalStateException refusal(StateMachine wrapper, String cause) {
        return new IllegalStateException(
                "The member's state machine " + wrapper.getClass().getName()
                        + " would switch off protections of the replicated beans, because " + cause
                        + ". Forward every method of StateMachine to the ReplicatedStateMachine, including those with defaults.");
    }
}
