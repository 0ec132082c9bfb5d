package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.TypeInsnNode;
import io.raftify.replication.bytecode.ApplicationCode;
import io.raftify.replication.bytecode.Classes;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Tells at run time whether an exception is one of those that {@link Failures} takes to be on purpose. The answer is the same on every
 * JVM. Thread-safe.
 *
 * @param generatedChecks the lines with a null check that javac has generated, as {@link #keyOf} writes them
 * @param creations the lines that create an exception to throw it, each with the class of the JVM or the library's method that it uses
 */
@NullMarked
record ThrownOnPurpose(ApplicationCode code, Set<String> generatedChecks, Set<String> creations) {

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

    static ThrownOnPurpose of(Reach reach) {
        Set<String> generatedChecks = reach.calls()
                .filter(Failures::isGeneratedNullCheck)
                .map(ThrownOnPurpose::keyOf)
                .collect(Collectors.toSet());
        Set<String> creations = new HashSet<>();
        reach.sites().flatMap(new Failures(reach)::creationsFor).forEach(creation -> {
            if (creation instanceof Call factory) {
                creations.add(keyOf(factory) + " " + factory.name());
            } else if (creation.instruction() instanceof TypeInsnNode created
                    && created.desc.startsWith("java/lang/")) {
                creation.callsOnResult()
                        .filter(call -> call.name().equals("<init>") && !sharesLineWithAccident(call))
                        .forEach(call -> creations.add(keyOf(call) + " " + created.desc.replace('/', '.')));
            }
        });
        return new ThrownOnPurpose(reach.applicationCode(), generatedChecks, creations);
    }

    /** Whether the JVM may throw the same class in the constructor's line. A stack trace could then not tell the two apart. */
    private static boolean sharesLineWithAccident(Call constructor) {
        boolean arithmetic = constructor.owner().equals("java/lang/ArithmeticException");
        String line = constructor.place();
        return constructor.code().sites().stream()
                .filter(site -> arithmetic ? divides(site) : usesObject(site))
                .anyMatch(site -> site.place().equals(line));
    }

    private static boolean divides(Site site) {
        return site.opcode() >= Opcodes.IDIV && site.opcode() <= Opcodes.DREM;
    }

    private static boolean usesObject(Site site) {
        if (site instanceof Call call) {
            return call.isVirtual();
        }
        int opcode = site.opcode();
        return (opcode >= Opcodes.IALOAD && opcode <= Opcodes.SALOAD)
                || (opcode >= Opcodes.IASTORE && opcode <= Opcodes.SASTORE)
                || (opcode >= Opcodes.GETFIELD
                        && opcode != Opcodes.NEW
                        && opcode != Opcodes.ATHROW
                        && opcode < Opcodes.IFNULL);
    }

    private static String keyOf(Site site) {
        return site.code().owner().name.replace('/', '.') + " " + site.place();
    }

    /** @param owner the class that declares the command. Its code counts as the application's, also if it is raftify's journal */
    boolean test(Throwable thrown, Class<?> owner) {
        Class<?> type = thrown.getClass();
        if (code.contains(type)) {
            return true;
        }
        StackTraceElement[] trace = traceOf(thrown);
        boolean suppliedToMono =
                trace.length > 0 && trace[0].getClassName().equals("reactor.core.publisher.MonoErrorSupplied");
        if (suppliedToMono || isFromKnownCreation(thrown, trace, owner)) {
            return true;
        }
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

    /** The trace of a constant ends at its class initializer, because the frames below depend on where each JVM has first used the class. */
    private static StackTraceElement[] traceOf(Throwable thrown) {
        StackTraceElement[] trace = thrown.getStackTrace();
        for (int i = 0; i < trace.length; i++) {
            if (trace[i].getMethodName().equals("<clinit>")) {
                return Arrays.copyOf(trace, i + 1);
            }
        }
        return trace;
    }

    private boolean isFromKnownCreation(Throwable thrown, StackTraceElement[] trace, Class<?> owner) {
        int first = 0;
        while (first < trace.length && !isOfApplication(trace[first], owner)) {
            first++;
        }
        boolean ofTheJvm = OF_THE_JVM.stream().anyMatch(each -> each.isInstance(thrown));
        if (first == trace.length || ofTheJvm != (first == 0) || thrown instanceof Error) {
            return false;
        }
        String origin = ofTheJvm ? thrown.getClass().getName() : trace[first - 1].getMethodName();
        return creations.contains(keyOf(trace[first]) + " " + origin);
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
