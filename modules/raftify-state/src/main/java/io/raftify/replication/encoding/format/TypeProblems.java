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
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Names everything that is wrong within one type, with the shortest path to it. */
final class TypeProblems {

    private static final int MAX_STEPS_SHOWN = 4;

    private record Step(String text, boolean isField) {}

    /** A type, and the last steps of the path to it. */
    private record Place(
            ValueType type, List<Step> steps, @Nullable Field field) {

        TypeProblem problem(String cause) {
            return problem(new TypeProblem(cause, false));
        }

        TypeProblem problem(TypeProblem cause) {
            if (steps.isEmpty()) {
                return cause;
            }
            String path = steps.stream().map(Step::text).collect(Collectors.joining());
            return new TypeProblem(path + cause.clause(), steps.get(0).isField());
        }
    }

    private final EncodableTypes rules;
    private final @Nullable Class<?> bean;

    /** The bean that uses the type, if known, tells the application's jars from those of libraries. */
    TypeProblems(EncodableTypes rules, @Nullable Class<?> bean) {
        this.rules = rules;
        this.bean = bean;
    }

    List<TypeProblem> within(ValueType root) {
        return rules.supports(root) ? List.of() : search(root, true);
    }

    private List<TypeProblem> search(ValueType root, boolean stopAtLibraries) {
        Set<TypeProblem> problems = new LinkedHashSet<>();
        Set<ValueType> seen = new HashSet<>();
        Deque<Place> pending = new ArrayDeque<>(List.of(new Place(root, List.of(), null)));
        while (!pending.isEmpty()) {
            Place place = pending.remove();
            ValueType type = place.type;
            List<Part> faulty = rules.partsOf(type).stream()
                    .filter(part -> !rules.supports(part.type()))
                    .toList();
            String ofKotlin = place.field != null ? KotlinRefusals.of(place.field) : null;
            if (ofKotlin != null) {
                problems.add(place.problem(ofKotlin));
            } else if (stopAtLibraries && needsConverter(type, faulty)) {
                problems.add(place.problem(missingConverter(type)));
                for (ValueType argument : type.arguments()) {
                    if (argument.isObject() && !rules.supports(argument)) {
                        pending.add(new Place(argument, place.steps, null));
                    }
                }
            } else if (faulty.isEmpty() || !type.isObject() || seen.add(type)) {
                Optional.ofNullable(rules.problemOf(type)).ifPresent(problem -> problems.add(place.problem(problem)));
                for (Part part : faulty) {
                    pending.add(step(place, part));
                }
            }
        }
        return List.copyOf(problems);
    }

    private TypeProblem missingConverter(ValueType type) {
        TypeProblem first = search(type, false).get(0);
        // The application cannot follow advice about a library's class.
        String cause = ClassModel.isJdk(type.raw())
                ? first.clause() + ", or "
                : first.clause().replaceFirst("; .*", "") + "; ";
        return new TypeProblem(cause + ConvertedValues.converterFor(type.raw()), first.inField());
    }

    private static Place step(Place from, Part part) {
        List<Step> steps = new ArrayList<>(from.steps);
        String owner = from.type.raw().getSimpleName();
        switch (from.type.kind()) {
            case RECORD, CLASS -> steps.add(new Step(TypeProblem.FIELD + owner + "." + part.name() + ": ", true));
            case SEALED -> steps.add(new Step("its subtype " + part.type().raw().getSimpleName() + ": ", false));
            case CONVERTED -> steps.add(new Step("the stored form of " + owner + ": ", false));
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
