package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.VarInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.analysis.Trace.Step;
import io.raftify.replication.bytecode.ValueSources;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.ResolvableType;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;
import org.springframework.util.function.SingletonSupplier;

/** Follows what a field of the state holds back to the calls that create views, through methods, objects, collections and streams. */
@NullMarked
final class StoredViews {

    /** A collector stands for what it collects, a function for its result, and an entry for its value. */
    private static final Pattern YIELDS_LAST =
            Pattern.compile("java/util/\\S+ (collect|collectingAndThen|mapping|filtering"
                    + "|entry|orElse|orElseGet|getOrDefault|computeIfAbsent|requireNonNullElse\\w*)\\(");

    /** The wrappers that {@link Ownership} does not follow. */
    private static final Pattern WRAPS_FIRST =
            Pattern.compile("java/util/Collections (checked\\w+|new\\w*SetFromMap)\\(");

    private static final Pattern MAPS = Pattern.compile("java/util/\\S+ (map|mapToObj|mapping)\\(");
    private static final Pattern COLLECTS_BY_KEY =
            Pattern.compile("java/util/stream/Collectors (to\\w*Map|groupingBy\\w*|partitioningBy)\\(");
    private static final Pattern INSERTS =
            Pattern.compile("java/util/\\S+ (add|put|offer|push|set\\(|replace|merge|compute)");

    private static final Pattern INSERTS_KEY =
            Pattern.compile("java/util/\\S+ (put|putIfAbsent|merge|compute|computeIfAbsent)\\(");
    private static final Pattern GETS_KEYS = Pattern.compile("java/util/\\S+ (\\w+K|k)eySet\\(");

    /** In a path, the keys of a map. They are apart from its values, because a lookup returns no key. */
    private static final String KEY = "[key]";

    /** These compare or print their operands, and keep none. */
    private static final Pattern KEEPS_NOTHING = Pattern.compile("\\S+ (equals|hashCode|toString)\\(|\\S+/(Log|Logger) "
            + "|java/util/\\S+ (contains\\w*|indexOf|lastIndexOf|get|remove)\\("
            + "|java/lang/(String |invoke/StringConcatFactory )|kotlin/jvm/internal/Intrinsics ");

    private static final int MAX_NESTING = 3;
    private static final int MAX_CALLS = 4;

    /**
     * @param path leads from an origin of the container to the elements that the insertion adds
     * @param all whether those are the elements of the value, instead of the value itself
     */
    private record Insertion(List<String> path, SourceValue value, boolean all) {}

    private final Reach reach;

    /** By the field or the instruction that the container may come from. */
    private final Supplier<MultiValueMap<Object, Insertion>> insertions = SingletonSupplier.of(this::findInsertions);

    StoredViews(Reach reach) {
        this.reach = reach;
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
                                append(path, i == 0 && Map.class.isAssignableFrom(raw) ? KEY : Ownership.ELEMENT))));
    }

    private static List<String> append(List<String> path, String part) {
        return Stream.concat(path.stream(), Stream.of(part)).toList();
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
        addInserted(trace, field, path);
        List<Step> views = new ArrayList<>();
        Ownership.walk(reach, trace, reach.state()::contains, step -> {
            if (step.path().isEmpty() && sought.test(step.site())) {
                views.add(step);
                return false;
            }
            addOtherSources(trace, step);
            return true;
        });
        return views;
    }

    /** Adds the sources that {@link Ownership} does not follow. */
    private void addOtherSources(Trace trace, Step step) {
        List<String> path = step.path();
        addInserted(trace, keyOf(step.site()), path);
        Field field = reach.field(step.site());
        if (field != null) {
            // Such as the field of a builder.
            if (!Modifier.isFinal(field.getModifiers())
                    && !reach.state().storedFields().containsKey(field)) {
                reach.possibleValues(field).forEach(value -> trace.add(value, path, List.of()));
            }
        } else if (step.site().instruction() instanceof VarInsnNode argument && argument.var > 0) {
            trace.callsOf(step).stream()
                    .filter(call -> call.isLater() && call.name().equals("<init>"))
                    .flatMap(StoredViews::streamsMappedBy)
                    .forEach(stream -> trace.add(stream, Ownership.fromContainer(path), Trace.rest(step.calls())));
        } else if (step.site() instanceof Call call) {
            if (call.isLater()) {
                trace.addResults(call, path, step.calls());
                return;
            }
            if (path.isEmpty() && call.is(WRAPS_FIRST)) {
                trace.add(call.arguments().getFirst(), path, step.calls());
            }
            if (call.is(YIELDS_LAST)) {
                trace.add(call.arguments().getLast(), path, step.calls());
            }
            if (!path.isEmpty() && (call.is(MAPS) || call.is(COLLECTS_BY_KEY))) {
                List<SourceValue> functions = call.is(MAPS)
                        ? call.passed()
                        : path.getFirst().equals(KEY) ? call.passed().subList(0, 1) : withoutKey(call.passed());
                functions.forEach(function -> trace.add(function, Trace.rest(path), step.calls()));
            }
            if (!path.isEmpty() && call.is(GETS_KEYS)) {
                trace.add(call.receiver(), Trace.prepend(KEY, Trace.rest(path)), step.calls());
            }
        }
    }

    private static Stream<SourceValue> streamsMappedBy(Call function) {
        return function.code()
                .calls()
                .filter(call ->
                        call.is(MAPS) && call.arguments().getLast().insns.contains(function.instruction()))
                .map(Call::receiver);
    }

    private void addInserted(Trace trace, Object container, List<String> path) {
        if (path.isEmpty()) {
            return;
        }
        for (Insertion insertion : insertions.get().getOrDefault(container, List.of())) {
            int length = insertion.path().size();
            if (length <= path.size() && path.subList(0, length).equals(insertion.path())) {
                trace.add(
                        insertion.value(), path.subList(insertion.all() ? length - 1 : length, path.size()), List.of());
            }
        }
    }

    private MultiValueMap<Object, Insertion> findInsertions() {
        MultiValueMap<Object, Insertion> found = new LinkedMultiValueMap<>();
        reach.sites().forEach(site -> {
            if (site.opcode() == Opcodes.AASTORE) {
                note(site.operand(2), Map.of(Ownership.ELEMENT, List.of(site.operand(0))), false, found);
            } else if (site instanceof Call call && call.is(INSERTS) && !call.isStatic()) {
                boolean all = call.name().equals("addAll") || call.name().equals("putAll");
                List<SourceValue> passed = call.passed();
                boolean addsKeys = call.name().equals("putAll") || (call.is(INSERTS_KEY) && passed.size() > 1);
                List<SourceValue> keys = addsKeys ? passed.subList(0, 1) : List.of();
                note(call.receiver(), Map.of(Ownership.ELEMENT, withoutKey(passed), KEY, keys), all, found);
            }
        });
        return found;
    }

    /** @param values by the part of the container that they become */
    private void note(
            SourceValue container,
            Map<String, List<SourceValue>> values,
            boolean all,
            MultiValueMap<Object, Insertion> found) {
        Ownership.walk(reach, new Trace(reach, container), reach.state()::contains, step -> {
            values.forEach((part, inserted) -> inserted.forEach(value ->
                    found.add(keyOf(step.site()), new Insertion(append(step.path(), part), value, all))));
            return true;
        });
    }

    /** The first of several arguments is a key or an index. */
    private static List<SourceValue> withoutKey(List<SourceValue> passed) {
        return passed.size() > 1 ? Trace.rest(passed) : passed;
    }

    private Object keyOf(Site site) {
        Field field = reach.field(site);
        return field != null ? field : site.instruction();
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
