package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.analysis.Trace.Step;
import io.raftify.replication.bytecode.ValueSources;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.ResolvableType;

/** Follows what a field of the state holds back to the calls that create views, through methods, objects, collections and streams. */
@NullMarked
final class StoredViews {

    /** These compare or print their operands, and keep none. */
    private static final Pattern KEEPS_NOTHING = Pattern.compile("\\S+ (equals|hashCode|toString)\\(|\\S+/(Log|Logger) "
            + "|java/util/\\S+ (contains\\w*|indexOf|lastIndexOf|get|remove)\\("
            + "|java/lang/(String |invoke/StringConcatFactory )|kotlin/jvm/internal/Intrinsics ");

    private static final int MAX_NESTING = 3;
    private static final int MAX_CALLS = 4;

    private final Reach reach;
    private final ValueFlows flows;

    StoredViews(Reach reach) {
        this.reach = reach;
        this.flows = new ValueFlows(reach);
    }

    /** The paths from a value of the type to the collections and maps in it. An entity's fields are checked on their own. */
    static Stream<List<String>> pathsIn(ResolvableType type) {
        return pathsIn(type, List.of()).distinct();
    }

    private static Stream<List<String>> pathsIn(ResolvableType type, List<String> path) {
        Class<?> raw = type.toClass();
        boolean fits = raw == Object.class || Iterable.class.isAssignableFrom(raw) || Map.class.isAssignableFrom(raw);
        List<ResolvableType> parts = type.isArray()
                ? List.of(type.getComponentType())
                : raw.getName().startsWith("java.") ? List.of(type.getGenerics()) : List.of();
        return Stream.concat(
                fits ? Stream.of(path) : Stream.empty(),
                IntStream.range(0, path.size() < MAX_NESTING ? parts.size() : 0)
                        .boxed()
                        .flatMap(i -> pathsIn(
                                parts.get(i),
                                ValueFlows.append(
                                        path,
                                        i == 0 && Map.class.isAssignableFrom(raw)
                                                ? ValueFlows.KEY
                                                : Ownership.ELEMENT))));
    }

    /** The steps whose site is one of the sought creations, and whose result the field then holds at that path. */
    List<Step> in(Field field, List<String> path, List<Site> assignments, Predicate<Site> sought) {
        Trace trace = new Trace(reach, new SourceValue(1));
        for (Site assignment : assignments) {
            List<Call> callers = reach.callers(assignment.code());
            if (callers.isEmpty() || !assignment.code().name().equals("<init>")) {
                trace.add(assignment.operand(0), path, List.of());
            } else {
                callers.stream()
                        .filter(call -> !createsOnlyToRead(call))
                        .forEach(call -> trace.add(assignment.operand(0), path, List.of(call)));
            }
        }
        flows.addInserted(trace, field, path);
        List<Step> views = new ArrayList<>();
        Ownership.walk(reach, trace, reach.state()::contains, step -> {
            if (step.path().isEmpty() && sought.test(step.site())) {
                views.add(step);
                return false;
            }
            flows.addSources(trace, step);
            return true;
        });
        return views;
    }

    /** A class of the state can also serve as a local helper or as a command's result. */
    private boolean createsOnlyToRead(Call constructor) {
        SourceValue created = constructor.receiver();
        return !constructor.isLater()
                && reach.sources(created).allMatch(source -> source.opcode() == Opcodes.NEW)
                && isOnlyRead(constructor.code(), created.insns::contains, MAX_CALLS);
    }

    private boolean isOnlyRead(Code method, Predicate<AbstractInsnNode> object, int calls) {
        return calls > 0 && method.acceptsAllUses(object, (use, operand) -> onlyReads(use, operand, calls - 1));
    }

    private boolean onlyReads(Site use, int operand, int calls) {
        if (use instanceof Call call) {
            if (call.is(KEEPS_NOTHING)) {
                return true;
            }
            List<Code> targets = reach.targets(call);
            return targets.isEmpty()
                    ? operand == 0 && call.name().equals("<init>")
                    : !call.isLater()
                            && targets.stream()
                                    .allMatch(target -> isOnlyRead(target, ValueSources.argument(operand), calls));
        }
        if (use.opcode() == Opcodes.ARETURN) {
            List<Call> callers = reach.callers(use.code());
            return callers.isEmpty()
                    ? reach.state().isOfABean(use.code())
                    : callers.stream()
                            .allMatch(call ->
                                    !call.isLater() && isOnlyRead(call.code(), call.instruction()::equals, calls));
        }
        return operand == 0 && (use.opcode() == Opcodes.GETFIELD || use.opcode() == Opcodes.PUTFIELD);
    }
}
