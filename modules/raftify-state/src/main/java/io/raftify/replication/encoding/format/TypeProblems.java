package io.raftify.replication.encoding.format;

import io.raftify.replication.bytecode.ClassCode;
import io.raftify.replication.bytecode.Subclasses;
import io.raftify.replication.encoding.exact.ConvertedValues;
import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.Converter;
import io.raftify.replication.types.ValueType;
import io.raftify.replication.types.ValueType.Kind;
import io.raftify.replication.types.ValueType.Part;
import io.raftify.replication.types.kotlin.KotlinRefusals;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Names everything that is wrong within one type, with the shortest path to it. */
final class TypeProblems {

    private static final int MAX_STEPS_SHOWN = 4;

    /** A type, and the last steps of the path to it. */
    private record Place(
            ValueType type, List<String> steps, @Nullable Field field) {}

    private final EncodableTypes rules;
    private final @Nullable Class<?> bean;

    /** The bean that uses the type, if known, tells the application's jars from those of libraries. */
    TypeProblems(EncodableTypes rules, @Nullable Class<?> bean) {
        this.rules = rules;
        this.bean = bean;
    }

    List<String> within(ValueType root) {
        return rules.supports(root) ? List.of() : search(root, true);
    }

    private List<String> search(ValueType root, boolean stopAtLibraries) {
        Set<String> problems = new LinkedHashSet<>();
        Set<ValueType> seen = new HashSet<>();
        Deque<Place> pending = new ArrayDeque<>(List.of(new Place(root, List.of(), null)));
        for (Place place = pending.poll(); place != null; place = pending.poll()) {
            ValueType type = place.type;
            List<Part> faulty = rules.partsOf(type).stream()
                    .filter(part -> !rules.supports(part.type()))
                    .toList();
            String path = String.join("", place.steps);
            String ofKotlin = place.field != null ? KotlinRefusals.of(place.field) : null;
            if (ofKotlin != null) {
                problems.add(path + ofKotlin);
            } else if (stopAtLibraries && needsConverter(type, faulty)) {
                String cause = search(type, false).get(0);
                // The application cannot follow advice about a library's class.
                problems.add(path
                        + (ClassModel.isJdk(type.raw()) ? cause + ", or " : cause.replaceFirst("; .*", "") + "; ")
                        + ConvertedValues.converterFor(type.raw()));
                for (ValueType argument : type.arguments()) {
                    if (argument.isObject() && !rules.supports(argument)) {
                        pending.add(new Place(argument, place.steps, null));
                    }
                }
            } else if (faulty.isEmpty() || !type.isObject() || seen.add(type)) {
                Optional.ofNullable(rules.problemOf(type)).ifPresent(problem -> problems.add(path + problem));
                for (Part part : faulty) {
                    pending.add(step(place, part));
                }
            }
        }
        return List.copyOf(problems);
    }

    private static Place step(Place from, Part part) {
        List<String> steps = new ArrayList<>(from.steps);
        String owner = from.type.raw().getSimpleName();
        switch (from.type.kind()) {
            case RECORD, CLASS -> steps.add("its field " + owner + "." + part.name() + ": ");
            case SEALED -> steps.add("its subtype " + part.type().raw().getSimpleName() + ": ");
            case CONVERTED -> steps.add("the stored form of " + owner + ": ");
            default -> {}
        }
        return new Place(
                part.type(), steps.subList(Math.max(0, steps.size() - MAX_STEPS_SHOWN), steps.size()), part.field());
    }

    private boolean needsConverter(ValueType type, List<Part> faulty) {
        Class<?> raw = type.raw();
        if (type.gap() != ValueType.Gap.NONE
                || type.kind() == Kind.CONVERTED
                || !Converter.isPossibleFor(raw)
                || raw.getName().startsWith("kotlin.")
                || raw.getName().startsWith("io.raftify.")
                || (rules.problemOf(type) == null && !type.arguments().stream().allMatch(rules::supports))) {
            return false;
        }
        return isOfLibrary(raw)
                || faulty.stream()
                        .anyMatch(part ->
                                part.field() != null && isOfLibrary(part.field().getDeclaringClass()));
    }

    private boolean isOfLibrary(Class<?> type) {

        return ClassModel.isJdk(type)
                || (Subclasses.isInJar(type)
                        && (bean == null || !ClassCode.haveSameVendor(type.getName(), bean.getName())));
    }
}
