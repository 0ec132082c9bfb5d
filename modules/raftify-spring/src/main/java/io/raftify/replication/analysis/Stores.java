package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.analysis.Places.Place;
import java.lang.reflect.Field;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.beans.BeanUtils;

/** Finds what an instruction of a command puts into the state. */
@NullMarked
record Stores(Reach commands, Places places) {

    private static final List<String> ELEMENT = List.of(Ownership.ELEMENT);
    private static final Pattern INSERTS =
            Pattern.compile("java/util/\\S+ (add|put|offer|push|set|compute|merge|replace\\()");
    private static final Pattern INSERTS_KEY = Pattern.compile("java/util/\\S+ (put|compute|merge)");
    private static final Pattern ADDS_ARRAY = Pattern.compile("java/util/Collections addAll\\(");
    private static final Pattern CLONES = Pattern.compile("java/lang/Object clone\\(");

    /**
     * @param path leads from the value to the stored object
     * @param targets the places of the state that get the object; empty if the container is no part of the state
     */
    record Store(SourceValue value, List<String> path, Supplier<Stream<Place>> targets) {}

    Stream<Store> at(Site site) {
        if (site instanceof Call call) {
            return by(call);
        } else if (site.opcode() == Opcodes.AASTORE) {
            return Stream.of(into(site.operand(2), Ownership.ELEMENT, site.operand(0), List.of()));
        }
        return commands.fields(Stream.of(site))
                .filter(field ->
                        site.opcode() == Opcodes.PUTFIELD && commands.state().isStored(field))
                .filter(field -> !BeanUtils.isSimpleValueType(field.getType()))
                .map(field -> into(field, site.operand(0), List.of()));
    }

    private Stream<Store> by(Call call) {
        if (call.is(CLONES)) {
            return sharedByClone(call).map(field -> into(field, call.receiver(), List.of(field.getName())));
        } else if (call.is(ADDS_ARRAY)) {
            return Stream.of(into(
                    call.passed().getFirst(), Ownership.ELEMENT, call.passed().getLast(), ELEMENT));
        } else if (call.isStatic() || !call.is(INSERTS) || call.passed().isEmpty()) {
            return Stream.empty();
        }
        List<SourceValue> passed = call.passed();
        SourceValue value = call.name().equals("merge") && passed.size() > 1 ? passed.get(1) : passed.getLast();
        List<String> path = call.name().endsWith("All") ? ELEMENT : List.of();
        if (call.isLater()) {
            // A method reference gets the elements of the container that calls it.
            return ValueFlows.usersOf(call)
                    .map(loop ->
                            into(call.receiver(), Ownership.ELEMENT, loop.receiver(), Ownership.fromContainer(path)));
        }
        Store element = into(call.receiver(), Ownership.ELEMENT, value, path);
        return call.is(INSERTS_KEY) && passed.size() > 1
                ? Stream.of(element, into(call.receiver(), ValueFlows.KEY, passed.getFirst(), List.of()))
                : Stream.of(element);
    }

    /** Code that assigns a field after the constructor is assumed to give the clone its own object there. */
    private Stream<Field> sharedByClone(Call clone) {
        return commands.load(clone.code(), clone.code().owner().name).stream()
                .flatMap(type -> commands.state().storedFields().keySet().stream()
                        .filter(field -> field.getDeclaringClass().isAssignableFrom(type)))
                .filter(field -> commands.writes(field).stream().allMatch(write -> WriteRule.isNoChange(write, field)));
    }

    private static Store into(Field field, SourceValue value, List<String> path) {
        return new Store(value, path, () -> Stream.of(new Place(field, List.of())));
    }

    private Store into(SourceValue container, String part, SourceValue value, List<String> path) {
        return new Store(
                value,
                path,
                () -> places.of(container, List.of(part)).stream()
                        .filter(place -> commands.state().isStored(place.field())));
    }
}
