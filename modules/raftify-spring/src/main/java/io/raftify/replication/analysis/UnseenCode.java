package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.TypeInsnNode;
import io.raftify.replication.bytecode.ApplicationCode;
import io.raftify.replication.bytecode.Classes;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Tells at run time whether an exception has passed a method of the application that the {@link Summaries} do not have in that place. It
 * may then follow a write. Thread-safe.
 *
 * @param summarized the methods that have a summary, each as the name of its class, a space and its own name
 * @param implicitTypes the names of the classes that the {@link #IMPLICIT} methods instantiate
 */
@NullMarked
record UnseenCode(ApplicationCode code, Set<String> summarized, Set<String> implicitTypes) {

    /** A collection calls these methods of its elements and of its comparator. */
    private static final Set<String> IMPLICIT = Set.of("compareTo", "compare", "equals", "hashCode", "toString");

    static UnseenCode of(Reach reach, Summaries summaries) {
        Set<String> summarized = summaries
                .methods()
                .map(method -> method.owner().name.replace('/', '.') + " " + method.name())
                .collect(Collectors.toSet());
        Set<String> implicitTypes = reach.sites()
                .filter(site -> site.opcode() == Opcodes.NEW
                        && IMPLICIT.contains(site.code().name()))
                .map(site -> ((TypeInsnNode) site.instruction()).desc.replace('/', '.'))
                .collect(Collectors.toSet());
        return new UnseenCode(reach.applicationCode(), summarized, implicitTypes);
    }

    /** Only the class decides if the stack trace lacks the command. */
    boolean hasThrown(Throwable thrown, Method command) {
        Class<?> owner = command.getDeclaringClass();
        StackTraceElement[] trace = StackTraces.of(thrown);
        int end = 0;
        while (end < trace.length && !isOf(command, trace[end])) {
            end++;
        }
        if (end == trace.length) {
            return implicitTypes.contains(thrown.getClass().getName());
        }
        for (int i = 0; i < end; i++) {
            String name = trace[i].getMethodName();
            boolean unseen = !summarized.contains(trace[i].getClassName() + " " + name)
                    || (IMPLICIT.contains(name) && !isOfApplication(trace[i + 1], owner));
            if (unseen && isOfApplication(trace[i], owner)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isOf(Method command, StackTraceElement frame) {
        return frame.getMethodName().equals(command.getName())
                && frame.getClassName().equals(command.getDeclaringClass().getName());
    }

    /** The classes of proxies and lambdas are generated, and only pass a call on. */
    private boolean isOfApplication(StackTraceElement frame, Class<?> owner) {
        String name = frame.getClassName();
        return !name.contains("$$")
                && !name.contains("$Proxy")
                && Classes.loadIfPresent(owner, name).anyMatch(code::contains);
    }
}
