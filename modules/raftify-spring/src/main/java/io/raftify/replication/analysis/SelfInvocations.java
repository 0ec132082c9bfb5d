package io.raftify.replication.analysis;

import io.raftify.replication.bytecode.Walk;
import java.lang.reflect.Method;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the calls by which a bean reaches its own guarded methods without passing the guard in its proxy. */
public final class SelfInvocations {

    private final Program program;
    private final Predicate<Method> guarded;
    private final Set<String> found = new LinkedHashSet<>();

    private SelfInvocations(Program program, Predicate<Method> guarded) {
        this.program = program;
        this.guarded = guarded;
    }

    /**
     * Describes each such call with its source line. Calls from a guarded method and its private helpers have passed the guard already.
     *
     * @throws RuntimeException if the class files cannot be read
     */
    public static List<String> find(Class<?> beanClass, Predicate<Method> guarded) {
        Program program = new Program(new ClassFiles(), beanClass, Void.class);
        SelfInvocations search = new SelfInvocations(program, guarded);
        Entry.of(program).forEach(search::follow);
        return List.copyOf(search.found);
    }

    private void follow(Entry entry) {
        Walk.stream(Stream.of(entry.code()), code -> isGuarded(code, entry) ? Stream.empty() : program.runBy(code))
                .filter(code -> !isGuarded(code, entry))
                .flatMap(Code::calls)
                .forEach(call -> inspect(entry, call));
    }

    private void inspect(Entry entry, Call call) {
        Code target = program.target(call);
        if (target != null && isGuarded(target, entry)) {
            found.add(entry.code().describe(true) + " calls " + target.describe(true) + " on 'this' (" + call.place()
                    + ")");
        } else if (target == null && call.passedAs(this::isGuardedCallback).anyMatch(program::isSelf)) {
            found.add(entry.code().describe(true) + " passes 'this' to " + call.describe() + " (" + call.place() + ")");
        }
    }

    private boolean isGuarded(Code code, Entry entry) {
        Method method = program.classes().method(code);
        // A nested command is part of the outer command, which every member applies.
        boolean nestedCommand =
                entry.kind() == Entry.Kind.COMMAND && program.classes().mark(code) != null;
        return method != null && !nestedCommand && guarded.test(method);
    }

    /** Whether the type is an interface or a framework superclass of the bean, and has a guarded method. */
    private boolean isGuardedCallback(String type) {
        Class<?> callback = program.classes().supertype(type);
        return callback != null
                && (callback.isInterface() || !program.classes().isOwn(type))
                && Stream.of(callback.getMethods()).anyMatch(guarded);
    }
}
