package io.raftify.replication.analysis;

import io.raftify.annotation.ReplicatedTimer;
import io.raftify.replication.analysis.Application.Atomicity;
import io.raftify.replication.analysis.CallGraph.Signature;
import java.lang.reflect.Method;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.AnnotatedElementUtils;

/**
 * A command or timer of one class of beans.
 *
 * @param key the position of the parameter with the idempotency key; null if it has none
 */
@NullMarked
record Command(
        Class<?> bean,
        Method method,
        Atomicity atomicity,
        @Nullable Integer key) {

    /** The commands that the application declares. Those that a bean inherits from raftify, as a journal does, are left out. */
    static List<Command> allIn(Reach reach) {
        return reach.application().replicatedBeans().stream()
                .flatMap(Command::allOf)
                .filter(command -> reach.applicationCode().contains(command.method.getDeclaringClass()))
                .distinct()
                .toList();
    }

    private static Stream<Command> allOf(Application.Bean bean) {
        return bean.atomicity().entrySet().stream()
                .map(each -> new Command(
                        bean.type(), each.getKey(), each.getValue(), bean.keys().get(each.getKey())))
                .sorted(Comparator.comparing(Command::describe));
    }

    Signature entry() {
        return CallGraph.signatureOf(bean, method);
    }

    boolean isTimer() {
        return AnnotatedElementUtils.hasAnnotation(method, ReplicatedTimer.class);
    }

    /** For example {@code Bank.pay(String, long)}. */
    String describe() {
        return bean.getSimpleName() + "." + method.getName() + Code.parameters(entry().descriptor());
    }
}
