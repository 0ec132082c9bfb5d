package io.raftify.replication.analysis;

import io.raftify.replication.bytecode.ApplicationCode;
import io.raftify.replication.bytecode.Classes;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Tells at run time whether an exception is one of those that {@link Failures} takes to be on purpose. The answer is the same on every
 * JVM. Thread-safe.
 *
 * @param generatedChecks the lines with a null check that javac has generated, as {@link #keyOf} writes them
 */
@NullMarked
record ThrownOnPurpose(ApplicationCode code, Set<String> generatedChecks) {

    /** The JVM throws these itself, and omits the stack trace of some once it has compiled the method. */
    private static final List<Class<?>> OF_THE_JVM = List.of(
            NullPointerException.class,
            ArithmeticException.class,
            ArrayIndexOutOfBoundsException.class,
            ArrayStoreException.class,
            ClassCastException.class,
            NegativeArraySizeException.class,
            IllegalMonitorStateException.class,
            VirtualMachineError.class,
            LinkageError.class);

    /** These assertions create their {@code NullPointerException} with {@code new}, so it always has a stack trace. */
    private static final Set<String> NULL_CHECKS = Set.of("requireNonNull", "checkNotNull");

    static String keyOf(Site site) {
        return site.code().owner().name.replace('/', '.') + " " + site.place();
    }

    /** @param owner the class that declares the command. Its code counts as the application's, also if it is raftify's journal */
    boolean test(Throwable thrown, Class<?> owner) {
        Class<?> type = thrown.getClass();
        if (code.contains(type)) {
            return true;
        }
        StackTraceElement[] trace = thrown.getStackTrace();
        int creator = 0;
        while (creator < trace.length && isAssertion(trace[creator])) {
            creator++;
        }
        if (creator == trace.length || !isOfApplication(trace[creator], owner)) {
            return false;
        }
        if (OF_THE_JVM.stream().anyMatch(each -> each.isInstance(thrown))) {
            return type == NullPointerException.class
                    && creator > 0
                    && NULL_CHECKS.contains(trace[0].getMethodName())
                    && !generatedChecks.contains(keyOf(trace[creator]));
        }
        return !Failures.GENERATED_TYPES.contains(type.getName());
    }

    private static String keyOf(StackTraceElement frame) {
        String file = frame.getFileName() != null
                ? frame.getFileName()
                : Classes.simpleName(frame.getClassName().replace('.', '/'));
        return frame.getClassName() + " " + file + (frame.getLineNumber() > 0 ? ":" + frame.getLineNumber() : "");
    }

    private static boolean isAssertion(StackTraceElement frame) {
        return Failures.isAssertion(frame.getClassName().replace('.', '/'), frame.getMethodName());
    }

    private boolean isOfApplication(StackTraceElement frame, Class<?> owner) {
        return frame.getClassName().equals(owner.getName())
                || Classes.loadIfPresent(owner, frame.getClassName()).anyMatch(code::contains);
    }
}
