package io.raftify.replication.lost;

import io.raftify.replication.types.ClassModel;
import java.lang.StackWalker.StackFrame;
import java.security.ProtectionDomain;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.aop.SpringProxy;

/**
 * The methods of the application that can hold a copy: the one that made the call, and those to which it can return the copy. So the
 * users of a shared finder method are different places.
 *
 * @param frames the innermost first
 */
record Callers(List<StackTraceElement> frames) {

    private static final int MAX_METHODS = 3;
    private static final int MAX_SCANNED_FRAMES = 48;
    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    /** The names that javac and kotlinc give to the body of a lambda. */
    private static final Pattern LAMBDA = Pattern.compile("lambda\\$([^$]+)\\$.*|([^$]+)\\$lambda.*");

    private static final List<String> FRAMEWORKS = List.of(
            "org.springframework.",
            "org.apache.catalina.",
            "org.apache.tomcat.",
            "org.eclipse.jetty.",
            "org.junit.",
            "org.assertj.",
            "jakarta.",
            "io.micrometer.",
            "io.netty.",
            "io.reactivex.",
            "reactor.",
            "kotlin.",
            "kotlinx.");

    /** Those of {@code raftify-spring} and {@code raftify-state}. */
    private static final List<ProtectionDomain> OWN_JARS =
            List.of(Callers.class.getProtectionDomain(), ClassModel.class.getProtectionDomain());

    private static final ClassValue<Boolean> OF_APPLICATION = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            String name = type.getName();
            boolean own = name.startsWith("io.raftify.") && OWN_JARS.contains(type.getProtectionDomain());
            boolean framework =
                    FRAMEWORKS.stream().anyMatch(name::startsWith) && !name.startsWith("org.springframework.samples.");
            return !own && !framework && !ClassModel.isJdk(type) && !SpringProxy.class.isAssignableFrom(type);
        }
    };

    /** The callers of the proxy in which this thread runs. There are none if only a framework has called it. */
    static Callers current() {
        return STACK.walk(
                stack -> of(stack.dropWhile(frame -> !SpringProxy.class.isAssignableFrom(frame.getDeclaringClass()))
                        .limit(MAX_SCANNED_FRAMES)
                        .filter(frame -> OF_APPLICATION.get(frame.getDeclaringClass()))
                        .iterator()));
    }

    private static Callers of(Iterator<StackFrame> stack) {
        List<StackTraceElement> frames = new ArrayList<>();
        while (frames.size() < MAX_METHODS && stack.hasNext()) {
            StackFrame frame = stack.next();
            frames.add(frame.toStackTraceElement());
            Class<?> returned = frame.getMethodType().returnType();
            boolean keepsCopy = returned.isPrimitive() || returned == String.class;
            if (keepsCopy && !LAMBDA.matcher(frame.getMethodName()).matches()) {
                break;
            }
        }
        return new Callers(frames);
    }

    /** Identifies the place by the line of the call, and by the methods around it. */
    List<Object> key() {
        List<Object> key = new ArrayList<>();
        key.add(frames.get(0).getLineNumber());
        for (StackTraceElement frame : frames) {
            key.add(frame.getClassName());
            key.add(frame.getMethodName());
        }
        return key;
    }

    /** Whether the stack has one of these methods. */
    boolean areIn(StackTraceElement[] stack) {
        return Stream.of(stack).anyMatch(this::includes);
    }

    /** Whether the stack has a lambda of one of these methods, which can have captured the copy. */
    boolean haveLambdaIn(StackTraceElement[] stack) {
        return Stream.of(stack)
                .anyMatch(frame ->
                        includes(frame) && LAMBDA.matcher(frame.getMethodName()).matches());
    }

    private boolean includes(StackTraceElement other) {
        return frames.stream()
                .anyMatch(frame -> frame.getClassName().equals(other.getClassName())
                        && methodOf(frame).equals(methodOf(other)));
    }

    /** Whether one of these methods is listed, with or without its package. */
    boolean areListedIn(Set<String> methods) {
        return frames.stream()
                .anyMatch(frame -> methods.contains(nameOf(frame))
                        || methods.contains(frame.getClassName() + "." + methodOf(frame)));
    }

    List<String> names() {
        return frames.stream().map(Callers::nameOf).distinct().toList();
    }

    String describe() {
        return frames.stream()
                .map(frame -> nameOf(frame) + "(" + frame.getFileName() + ":" + frame.getLineNumber() + ")")
                .distinct()
                .collect(Collectors.joining(", called from "));
    }

    private static String nameOf(StackTraceElement frame) {
        // An anonymous class keeps the name of the class around it.
        return frame.getClassName().replaceFirst(".*(\\.|\\$(?=\\p{Lu}))", "") + "." + methodOf(frame);
    }

    private static String methodOf(StackTraceElement frame) {
        return LAMBDA.matcher(frame.getMethodName()).replaceFirst("$1$2");
    }
}
