package io.raftify.replication.analysis;

import io.raftify.replication.analysis.Application.TransactionalMethod;
import io.raftify.replication.analysis.CallGraph.Access;
import io.raftify.replication.analysis.CallGraph.Body;
import io.raftify.replication.analysis.CallGraph.Instance;
import io.raftify.replication.analysis.CallGraph.Signature;
import io.raftify.replication.analysis.CommandCalls.CommandCall;
import io.raftify.replication.analysis.CommandPaths.Step;
import io.raftify.replication.bytecode.Classes;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;

/**
 * Finds a method with a writing transaction that calls a command. It follows only the code that certainly runs inside that transaction.
 * The check of each call at run time covers the rest, such as a callback.
 */
@NullMarked
final class TransactionRule {

    private final Reach commands;
    private final List<TransactionalMethod> methods;

    TransactionRule(Reach commands) {
        this.commands = commands;
        this.methods = commands.application().transactionalMethods().stream()
                .filter(each ->
                        commands.applicationCode().contains(each.method().getDeclaringClass()))
                .toList();
    }

    /** @param ownForm the interface of beans that serialize themselves */
    List<Finding> check(Class<?> ownForm) {
        List<Method> wanted =
                Command.allIn(commands).stream().map(Command::method).toList();
        List<Signature> entries = methods.stream()
                .filter(each -> each.writes() && !runsInCommands(each.method()))
                .map(each -> CallGraph.signatureOf(each.bean(), each.method()))
                .toList();
        if (entries.isEmpty() || wanted.isEmpty()) {
            return List.of();
        }
        Application application = commands.application();
        List<Class<?>> beans = Stream.concat(
                        application.replicatedTypes().stream(), entries.stream().map(Signature::owner))
                .distinct()
                .toList();
        Reach reach = new CallSearch(commands.files(), application, beans, wanted, ownForm).reachOf(entries);
        CommandCalls calls = new CommandCalls(reach);
        List<Finding> found = new ArrayList<>();
        for (Signature entry : entries) {
            for (CommandCall call : calls.from(entry, Cause.IN_TRANSACTION.kind(), this::leavesTransaction)) {
                found.add(new Finding(
                        calls.placeOf(call, entry),
                        Cause.IN_TRANSACTION.problem(call.command().describe())));
            }
        }
        return found;
    }

    /** The transaction of a command is its own, and that of its helper is skipped inside it. */
    private boolean runsInCommands(Method method) {
        return commands.files().code(method).anyMatch(commands::runs);
    }

    /** An object or a lambda may run later, as a synchronization does after the commit. */
    private boolean leavesTransaction(Step step) {
        if (step.node() instanceof Instance || step.node() instanceof Access) {
            return true;
        }
        if (!(step.from() instanceof Call call)) {
            return false;
        }
        if (call.isLater() && !Program.runsAtOnce(call)) {
            return true;
        }
        return step.node() instanceof Body body
                && !call.code().isThis(call.receiver())
                && Classes.declared(body.owner(), body.method().name + body.method().desc)
                        .anyMatch(this::runsOutsideTransaction);
    }

    private boolean runsOutsideTransaction(Method method) {
        return AnnotatedElementUtils.hasAnnotation(method, Async.class)
                || AnnotatedElementUtils.hasAnnotation(method.getDeclaringClass(), Async.class)
                || methods.stream()
                        .anyMatch(each -> !each.writes() && each.method().equals(method));
    }
}
