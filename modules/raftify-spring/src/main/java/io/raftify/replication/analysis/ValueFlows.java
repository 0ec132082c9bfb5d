package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.VarInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.analysis.Trace.Step;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;
import org.springframework.util.function.SingletonSupplier;

/** Continues a trace where {@link Ownership} ends it: through collectors, builders, default values and the insertions of other methods. */
@NullMarked
final class ValueFlows {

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
    static final String KEY = "[key]";

    private static final Pattern KEEPS_ELEMENTS =
            Pattern.compile("java/util/stream/Collectors to\\w*(List|Set|Collection)\\(");
    private static final Pattern GROUPS =
            Pattern.compile("java/util/stream/Collectors (groupingBy\\w*|partitioningBy)\\(");
    private static final Pattern IDENTITY = Pattern.compile("java/util/function/\\w+ identity\\(");
    private static final Pattern CONCATENATES = Pattern.compile("java/util/stream/Stream concat\\(");
    private static final Pattern SELECTS = Pattern.compile("java/util/Collections (min|max)\\(");

    /**
     * @param path leads from an origin of the container to the elements that the insertion adds
     * @param all whether those are the elements of the value, instead of the value itself
     */
    private record Insertion(List<String> path, SourceValue value, boolean all) {}

    private final Reach reach;

    /** By the field or the instruction that the container may come from. */
    private final Supplier<MultiValueMap<Object, Insertion>> insertions = SingletonSupplier.of(this::findInsertions);

    ValueFlows(Reach reach) {
        this.reach = reach;
    }

    static List<String> append(List<String> path, String part) {
        return Stream.concat(path.stream(), Stream.of(part)).toList();
    }

    void addSources(Trace trace, Step step) {
        List<String> path = step.path();
        addInserted(trace, keyOf(step.site()), path);
        Field field = reach.field(step.site());
        if (field != null) {
            // Such as the field of a builder.
            if (!Modifier.isFinal(field.getModifiers())
                    && !reach.state().storedFields().containsKey(field)) {
                reach.possibleValues(field).forEach(value -> trace.add(value, path, List.of()));
            }
        } else if (step.site().instruction() instanceof VarInsnNode argument) {
            trace.callsOf(step).stream()
                    .filter(call -> call.isLater() && takesOnly(call, argument.var))
                    .flatMap(function -> Stream.concat(streamsMappedBy(function), streamsCollectedBy(function)))
                    .forEach(stream -> trace.add(stream, Ownership.fromContainer(path), Trace.rest(step.calls())));
        } else if (step.site() instanceof Call call) {
            if (call.isLater()) {
                trace.addResults(call, path, step.calls());
                return;
            }
            addElements(trace, call, step);
            if (path.isEmpty() && call.is(WRAPS_FIRST)) {
                trace.add(call.arguments().getFirst(), path, step.calls());
            }
            if (call.is(YIELDS_LAST)) {
                trace.add(call.arguments().getLast(), path, step.calls());
            }
            if (!path.isEmpty() && (call.is(MAPS) || call.is(COLLECTS_BY_KEY))) {
                List<SourceValue> functions = call.is(MAPS)
                        ? call.passed()
                        : path.getFirst().equals(KEY) ? call.passed().subList(0, 1) : Trace.rest(call.passed());
                functions.forEach(function -> trace.add(function, Trace.rest(path), step.calls()));
            }
            if (!path.isEmpty() && call.is(GETS_KEYS)) {
                trace.add(call.receiver(), Trace.prepend(KEY, Trace.rest(path)), step.calls());
            }
        }
    }

    /** Follows a call that passes on the elements of a stream or a collection as they are. */
    private static void addElements(Trace trace, Call call, Step step) {
        List<String> path = step.path();
        List<Call> calls = step.calls();
        if (call.is(IDENTITY)) {
            streamsCollectedBy(call).forEach(stream -> trace.add(stream, Ownership.fromContainer(path), calls));
        } else if (call.is(SELECTS)) {
            trace.add(call.arguments().getFirst(), Ownership.fromContainer(path), calls);
        } else if (call.is(CONCATENATES) && !path.isEmpty()) {
            call.arguments().forEach(stream -> trace.add(stream, path, calls));
        } else if (call.is(KEEPS_ELEMENTS) && !path.isEmpty()) {
            streamsCollectedBy(call).forEach(stream -> trace.add(stream, path, calls));
        } else if (call.is(GROUPS) && call.passed().size() == 1 && path.size() > 1) {
            streamsCollectedBy(call).forEach(stream -> trace.add(stream, Trace.rest(path), calls));
        }
    }

    /** Whether a library supplies this argument of the function, and no other. A constructor creates its receiver. */
    private static boolean takesOnly(Call function, int position) {
        return IntStream.range(
                        function.name().equals("<init>") ? 1 : 0,
                        function.arguments().size())
                .filter(each -> function.arguments().get(each).insns.isEmpty())
                .boxed()
                .toList()
                .equals(List.of(position));
    }

    /** The calls of the same method that receive this function or collector. */
    static Stream<Call> usersOf(Call function) {
        return function.code()
                .calls()
                .filter(call -> call.passed().stream().anyMatch(value -> value.insns.contains(function.instruction())));
    }

    private static Stream<SourceValue> streamsMappedBy(Call function) {
        return usersOf(function).filter(call -> call.is(MAPS)).map(Call::receiver);
    }

    /** The streams whose elements a function or a collector gets. A collector below a mapping gets other objects. */
    private static Stream<SourceValue> streamsCollectedBy(Call part) {
        return usersOf(part).flatMap(user -> {
            if (user.name().equals("collect")) {
                return Stream.of(user.receiver());
            }
            boolean isBelowMapping = user.name().endsWith("apping")
                    && user.passed().getLast().insns.contains(part.instruction());
            return user.owner().equals("java/util/stream/Collectors") && !isBelowMapping
                    ? streamsCollectedBy(user)
                    : Stream.empty();
        });
    }

    /** Takes the field or the instruction that the container comes from. */
    void addInserted(Trace trace, Object container, List<String> path) {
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
}
