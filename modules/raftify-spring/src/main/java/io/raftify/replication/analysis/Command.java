package io.raftify.replication.analysis;

import io.raftify.replication.analysis.Application.Atomicity;
import io.raftify.replication.analysis.CallGraph.Signature;
import java.lang.reflect.Method;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** A command or timer of one class of beans. */
@NullMarked
record Command(Class<?> bean, Method method, Atomicity atomicity) {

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
                .map(each -> new Command(bean.type(), each.getKey(), each.getValue()))
                .sorted(Comparator.comparing(Command::describe));
    }

    Signature entry() {
        return CallGraph.signatureOf(bean, method);
    }

    /** For example {@code Bank.pay(String, long)}. */
    String describe() {
        return bean.getSimpleName() + "." + method.getName() + Code.parameters(entry().descriptor());
    }
}
