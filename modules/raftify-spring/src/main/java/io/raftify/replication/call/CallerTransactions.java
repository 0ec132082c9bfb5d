package io.raftify.replication.call;

import io.raftify.annotation.Deterministic;
import io.raftify.replication.DeterminismCheck;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.analysis.Reviews;
import io.raftify.replication.bytecode.Classes;
import io.raftify.replication.model.ReplicatedBean;
import java.lang.StackWalker.StackFrame;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionSynchronizationUtils;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Refuses a command that is called before the commit of a database transaction. Needs spring-tx. Thread-safe. */
@NullMarked
final class CallerTransactions {

    private static final Logger log = LoggerFactory.getLogger(CallerTransactions.class);

    private static final String TEST_TRANSACTION = "org.springframework.test.context.transaction.TestTransaction";
    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    private final Supplier<DeterminismCheck> level;
    private final Set<String> reported = ConcurrentHashMap.newKeySet();

    CallerTransactions(Supplier<DeterminismCheck> level) {
        this.level = level;
    }

    /** Called on the thread that is about to propose the command. */
    void beforeProposal(ReplicatedMethod command) {
        // An AFTER_COMMIT listener still sees an active transaction, but no active synchronization.
        if (!TransactionSynchronizationManager.isSynchronizationActive()
                || !TransactionSynchronizationManager.isActualTransactionActive()
                || TransactionSynchronizationManager.isCurrentTransactionReadOnly()
                || ReplicatedBean.isLibrary(command.beanClass())
                || level.get() == DeterminismCheck.OFF
                || reported.contains(command.command())) {
            return;
        }
        String transaction =
                Objects.requireNonNullElse(TransactionSynchronizationManager.getCurrentTransactionName(), "");
        if (isBegunBy(command, transaction) || isAfterCommit() || isOfTest(transaction) || isReviewed(command)) {
            return;
        }
        String problem = "The " + command + " was called inside "
                + (transaction.isEmpty() ? "a database transaction" : "the database transaction of " + transaction)
                + ", before its commit. A rollback would not undo the command, and its effects could run before the commit.";
        String remedy =
                "Call the command before the transaction, and write the rows from an effect or a journal. Otherwise insert a row"
                        + " into an outbox table and relay it, or call the command in afterCommit. See docs/database.md. If the command may"
                        + " stay applied after a rollback, mark the calling method @Deterministic(value = \"why\", ignore = Kind.TRANSACTION).";
        if (level.get() == DeterminismCheck.STRICT) {
            throw new IllegalStateException(problem + " So the command was not sent. " + remedy);
        }
        if (reported.add(command.command())) {
            log.warn("{} {}", problem, remedy);
        }
    }

    /** Spring names a transaction after the class and the method that have begun it. The class of an imported bean is a JDK proxy. */
    private static boolean isBegunBy(ReplicatedMethod command, String transaction) {
        String method = "." + command.method().getName();
        return transaction.equals(command.beanClass().getName() + method)
                || (command.beanClass().isInterface()
                        && transaction.contains(".$Proxy")
                        && transaction.endsWith(method));
    }

    /** Spring still reports an active transaction during {@code afterCommit}. A template inside that callback begins another one. */
    private static boolean isAfterCommit() {
        return STACK.walk(frames -> frames.filter(frame ->
                                frame.getDeclaringClass() == TransactionTemplate.class || runsAfterCommit(frame))
                        .findFirst())
                .filter(CallerTransactions::runsAfterCommit)
                .isPresent();
    }

    private static boolean runsAfterCommit(StackFrame frame) {
        return frame.getDeclaringClass() == TransactionSynchronizationUtils.class
                && frame.getMethodName().equals("invokeAfterCommit");
    }

    /** Whether Spring's test framework has begun it. A template gives its own transaction no name. */
    private static boolean isOfTest(String transaction) {
        ClassLoader loader = CallerTransactions.class.getClassLoader();
        if (transaction.isEmpty() || !ClassUtils.isPresent(TEST_TRANSACTION, loader)) {
            return false;
        }
        Method isActive = ClassUtils.getMethod(ClassUtils.resolveClassName(TEST_TRANSACTION, loader), "isActive");
        return Boolean.TRUE.equals(ReflectionUtils.invokeMethod(isActive, null));
    }

    private static boolean isReviewed(ReplicatedMethod command) {
        Stream<AnnotatedElement> callers =
                STACK
                        .walk(frames -> frames.flatMap(CallerTransactions::declarationsOf)
                                .toList())
                        .stream();
        return Stream.concat(Stream.of(command.method(), command.method().getDeclaringClass()), callers)
                .anyMatch(each -> Reviews.cover(each, Deterministic.Kind.TRANSACTION));
    }

    private static Stream<AnnotatedElement> declarationsOf(StackFrame frame) {
        Class<?> owner = frame.getDeclaringClass();
        return Stream.concat(Stream.of(owner), Classes.declared(owner, frame.getMethodName() + frame.getDescriptor()));
    }
}
