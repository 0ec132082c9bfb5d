package io.raftify.replication.analysis;

import io.raftify.annotation.Deterministic;
import io.raftify.asm.Opcodes;
import io.raftify.replication.analysis.CallGraph.Signature;
import io.raftify.replication.bytecode.ValueSources;
import io.raftify.replication.bytecode.Walk;
import java.lang.reflect.Field;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Follows the result of a call forwards, to find out whether it only reaches fields that deserialization overwrites after the constructor.
 * Any use that is not known to be harmless counts as a way into the state.
 */
@NullMarked
final class OverwrittenValues {

    private static final Pattern DRAWS = Pattern.compile("java/\\S+Random\\w* next(?!Bytes)");

    private final Reach reach;
    private final Deterministic.Kind kind;

    /** The instructions, arguments, methods and fields that have been followed, which ends a loop or a recursion. */
    private final Set<Object> followed = new HashSet<>();

    private boolean assigned;

    private OverwrittenValues(Reach reach, Deterministic.Kind kind) {
        this.reach = reach;
        this.kind = kind;
    }

    /** Whether the result reaches such a field, and nothing else. Callers that suppress this kind of finding do not count. */
    static boolean isOverwritten(Reach reach, Call source, Deterministic.Kind kind) {
        OverwrittenValues flow = new OverwrittenValues(reach, kind);
        return flow.isDiscarded(source) && flow.assigned;
    }

    private boolean isDiscarded(Call call) {
        if (call.isLater()) {
            return false;
        }
        return call.name().equals("<init>")
                ? reach.sources(call.receiver())
                        .allMatch(created -> created.opcode() == Opcodes.NEW && follow(created, call.code()))
                : follow(call, call.code());
    }

    /** @param origin the method that has produced the value, and may have passed it to other methods of the same object */
    private boolean follow(Site value, Code origin) {
        return !followed.add(List.of(value.instruction(), origin))
                || value.code()
                        .acceptsAllUses(
                                value.instruction()::equals, (user, operand) -> isHarmless(user, operand, origin));
    }

    private boolean isHarmless(Site user, int operand, Code origin) {
        if (user instanceof Call call) {
            return isHarmlessArgument(call, operand, origin);
        }
        int opcode = user.opcode();
        if (opcode == Opcodes.PUTFIELD) {
            assigned = true;
            Field field = reach.field(user);
            return field != null
                    && user.code().isThis(user.receiver())
                    && runsBeforeOverwriting(origin)
                    && isRestored(field, origin);
        }
        if (opcode >= Opcodes.IRETURN && opcode <= Opcodes.ARETURN) {
            return reach.isOnlyCalledDirectly(user) && callersOf(user.code()).allMatch(this::isDiscarded);
        }
        return opcode == Opcodes.CHECKCAST || (LoggedValues.onlyComputes(user, operand) && follow(user, origin));
    }

    private boolean isHarmlessArgument(Call call, int argument, Code origin) {
        if (LoggedValues.onlyComputes(call, argument) || (call.is(DRAWS) && !call.isLater())) {
            return follow(call, origin);
        }
        if (call.isLater()) {
            return false;
        }
        if (call.is(LoggedValues.CHECKS_FOR_NULL)
                || (argument == 0 && call.name().equals("<init>"))) {
            return true;
        }
        List<Code> targets = reach.targets(call);
        return call.code().isThis(call.receiver())
                && !targets.isEmpty()
                && targets.stream().allMatch(target -> followArgument(target, argument, origin));
    }

    private boolean followArgument(Code method, int argument, Code origin) {
        return !followed.add(List.of(method, argument, origin))
                || method.acceptsAllUses(
                        ValueSources.argument(argument), (user, operand) -> isHarmless(user, operand, origin));
    }

    /** Whether the method runs only on an object that deserialization is constructing, or on one that it then discards. */
    private boolean runsBeforeOverwriting(Code method) {
        if (!followed.add(method)) {
            return true;
        }
        boolean constructor = method.name().equals("<init>");
        if (!constructor && !reach.isOnlyCalledDirectly(method.sites().get(0))) {
            return false;
        }
        return callersOf(method)
                .allMatch(call -> (!call.isLater() && call.code().isThis(call.receiver()))
                        ? runsBeforeOverwriting(call.code())
                        : constructor && isDiscarded(call));
    }

    private Stream<Call> callersOf(Code method) {
        return reach.callers(method).stream().filter(call -> reach.entryTo(call, kind) != null);
    }

    /** Whether every class with the field gets it back, and its constructor makes no other use of the initial value. */
    private boolean isRestored(Field field, Code origin) {
        if (!followed.add(field)) {
            return true;
        }
        List<Class<?>> holders = reach.state()
                .valueClasses()
                .filter(field.getDeclaringClass()::isAssignableFrom)
                .toList();
        if (holders.isEmpty()
                || !holders.stream().allMatch(type -> reach.application().overwrites(type, field))) {
            return false;
        }
        Stream<Code> constructors = reach.entries().stream()
                .filter(entry -> constructs(entry, field))
                .flatMap(reach::bodies)
                .map(reach::code);
        return Walk.stream(constructors, method -> method.calls().flatMap(call -> reach.targets(call).stream()))
                .flatMap(method -> method.sites().stream())
                .filter(site -> !site.isAssignment() && field.equals(reach.field(site)))
                .allMatch(read -> read.code().isThis(read.receiver()) && follow(read, origin));
    }

    private static boolean constructs(Signature entry, Field field) {
        return entry.name().equals("<init>") && field.getDeclaringClass().isAssignableFrom(entry.owner());
    }
}
