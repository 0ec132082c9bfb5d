package io.raftify.replication.analysis;

import io.raftify.replication.analysis.Application.TransactionalMethod;
import io.raftify.replication.analysis.CallGraph.Body;
import io.raftify.replication.analysis.CallGraph.Signature;
import io.raftify.replication.analysis.CommandCalls.CommandCall;
import io.raftify.replication.analysis.CommandPaths.Step;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.aop.framework.Advised;
import org.springframework.util.ReflectionUtils;

/**
 * Finds a method that calls a command inside a writing transaction, or retries it without a key. For a transaction, it follows only the
 * code that certainly runs inside that method, because the check of each call at run time covers the rest. A retry has no such check.
 */
@NullMarked
final class CallerRule {

    private static final Pattern ASKS_FOR_TRANSACTION =
            Pattern.compile("\\S+/TransactionSynchronizationManager is(ActualTransaction|Synchronization)Active");

    private final Reach commands;
    private final Application application;
    private final List<TransactionalMethod> transactional;
    private final List<Finding> found = new ArrayList<>();

    CallerRule(Reach commands) {
        this.commands = commands;
        this.application = commands.application();
        this.transactional = application.transactionalMethods();
    }

    /** @param ownForm the interface of beans that serialize themselves */
    List<Finding> check(Class<?> ownForm) {
        List<BeanMethod> writing = outsideCommands(transactional.stream()
                .filter(TransactionalMethod::writes)
                .map(each -> new BeanMethod(each.bean(), each.method())));
        List<BeanMethod> retried =
                outsideCommands(proxiedMethods().filter(method -> new Retries(method, application).isDeclared()));
        List<Signature> entries = Stream.concat(writing.stream(), retried.stream())
                .map(BeanMethod::entry)
                .distinct()
                .toList();
        if (entries.isEmpty()) {
            return found;
        }
        Reach reach = follow(entries, ownForm);
        CommandCalls calls = new CommandCalls(reach);
        writing.forEach(method -> checkTransaction(method.entry(), calls, reach));
        retried.forEach(method -> checkRetries(method, calls, reach));
        return found;
    }

    /** The methods of the application's beans that a proxy can intercept. */
    private Stream<BeanMethod> proxiedMethods() {
        return application.beanClasses().stream()
                .filter(commands.applicationCode()::contains)
                .filter(bean -> application.beansOf(bean).stream().anyMatch(Advised.class::isInstance))
                .flatMap(bean -> Stream.of(
                                ReflectionUtils.getUniqueDeclaredMethods(bean, ReflectionUtils.USER_DECLARED_METHODS))
                        .filter(method -> (method.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC)) == 0)
                        .map(method -> new BeanMethod(bean, method)));
    }

    /** The advice of a command is its own, and that of its helper is skipped inside it. */
    private List<BeanMethod> outsideCommands(Stream<BeanMethod> methods) {
        return methods.filter(each ->
                        commands.applicationCode().contains(each.method().getDeclaringClass()))
                .filter(each -> commands.files().code(each.method()).noneMatch(commands::runs))
                .toList();
    }

    private Reach follow(List<Signature> entries, Class<?> ownForm) {
        List<Method> wanted =
                Command.allIn(commands).stream().map(Command::method).toList();
        List<Class<?>> beans = Stream.concat(
                        application.replicatedTypes().stream(), entries.stream().map(Signature::owner))
                .distinct()
                .toList();
        return new CallSearch(commands.files(), application, beans, wanted, ownForm).reachOf(entries);
    }

    private void checkTransaction(Signature entry, CommandCalls calls, Reach reach) {
        Predicate<Step> leavesTransaction = step -> (step.from() != null && CommandCalls.mayRunElsewhere(step))
                || asksForTransaction(step, reach)
                || CommandCalls.behindProxy(step).anyMatch(this::suspendsTransaction);
        calls.from(entry, Cause.IN_TRANSACTION.kind(), leavesTransaction)
                .forEach(call -> add(Cause.IN_TRANSACTION, calls, call, entry));
    }

    /** Such a method usually calls the command after the commit, and at once only if there is no transaction. */
    private static boolean asksForTransaction(Step step, Reach reach) {
        return step.node() instanceof Body body
                && reach.code(body).calls().anyMatch(call -> call.is(ASKS_FOR_TRANSACTION));
    }

    private boolean suspendsTransaction(BeanMethod called) {
        return transactional.stream()
                .anyMatch(each -> !each.writes() && each.method().equals(called.method()));
    }

    private void checkRetries(BeanMethod method, CommandCalls calls, Reach reach) {
        Retries retries = new Retries(method, application);
        UnknownOutcomes outcomes = new UnknownOutcomes(reach);
        VaryingKeys keys = new VaryingKeys(reach);
        for (CommandCall call : calls.from(method.entry(), Cause.RETRIED_CALL.kind(), new HandOffs(reach)::isAt)) {
            if ((calls.lacksKey(call) || keys.differsBetweenAttempts(call)) && outcomes.areRetried(call, retries)) {
                add(Cause.RETRIED_CALL, calls, call, method.entry());
            }
        }
    }

    private void add(Cause cause, CommandCalls calls, CommandCall call, Signature entry) {
        found.add(new Finding(
                calls.placeOf(call, entry), cause.problem(call.command().describe())));
    }
}
