package io.raftify.compatibility.generated;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Declares records and classes that have a given type as one of their fields. Each has a value for each value of that type. The other
 * fields then have ordinary values, so that they do not hide what the given one does.
 */
final class Composites {

    private record Field(String name, GeneratedType type) {}

    private final Dice dice;
    private final Declarations declarations;
    private final Supplier<GeneratedType> siblings;

    Composites(Dice dice, Declarations declarations, Supplier<GeneratedType> siblings) {
        this.dice = dice;
        this.declarations = declarations;
        this.siblings = siblings;
    }

    GeneratedType record(GeneratedType part) {
        List<Field> fields = fieldsAround(part);
        String body = join(fields, "", field -> {
            String kept = keep(field);
            return kept.equals(field.name()) ? "" : "        " + field.name() + " = " + kept + ";\n";
        });
        String constructor = body.isEmpty() ? "" : "\n    $T {\n" + body + "    }\n";
        String name = declare("record $T(" + parameters(fields) + ") {" + constructor + "}\n");
        boolean stableHash = fields.stream().allMatch(field -> field.type().stableHash());
        return new GeneratedType(name, constructed(name, fields), stableHash).withNull();
    }

    GeneratedType genericRecord(GeneratedType part) {
        String name = declare("record $T<V>(V content, int count) {}\n") + "<" + part.boxed() + ">";
        List<String> values = part.values().stream()
                .map(value -> "new " + name + "(as(" + value + "), 1)")
                .toList();
        return new GeneratedType(name, values, part.stableHash())
                .withValues(List.of("new " + name.replaceAll("<.*>", "<Object>") + "(7, 1)"))
                .withNull();
    }

    GeneratedType sealed(GeneratedType part) {
        String name = declare("""
                sealed interface $T {
                    record Some(%s content) implements $T {}
                    record None() implements $T {}
                }
                """.formatted(part.name()));
        List<String> values = part.values().stream()
                .map(value -> "new " + name + ".Some(as(" + value + "))")
                .toList();
        return new GeneratedType(name, values, false)
                .withValues(List.of("new " + name + ".None()"))
                .withNull();
    }

    /** A class as Lombok's {@code @Value} makes it. */
    GeneratedType finalClass(GeneratedType part) {
        List<Field> fields = fieldsAround(part);
        String name = declareClass("static final class", "private final", fields, "");
        List<String> restored = IntStream.range(0, fields.size())
                .mapToObj(added -> "restored(" + name + ".class"
                        + join(
                                fields,
                                "",
                                field -> field.equals(fields.get(added))
                                        ? ""
                                        : ", \"" + field.name() + "\", "
                                                + field.type().ordinary())
                        + ")")
                .toList();
        return new GeneratedType(name, constructed(name, fields), false)
                .withValues(restored)
                .withNull();
    }

    GeneratedType mutableClass(GeneratedType part) {
        List<Field> fields = fieldsAround(part);
        String name = declareClass("static class", "private", fields, "    $T() {}\n");
        List<String> values = constructed(name, fields);
        return new GeneratedType(name, values, false)
                .withValues(List.of("new " + name + "()", values.get(0) + " {}"))
                .withNull();
    }

    private String declareClass(String kind, String modifiers, List<Field> fields, String otherConstructor) {
        return declare(kind + " $T {\n"
                + join(
                        fields,
                        "",
                        field -> "    " + modifiers + " " + field.type().name() + " " + field.name() + ";\n")
                + otherConstructor
                + "    $T(" + parameters(fields) + ") {\n"
                + join(fields, "", field -> "        this." + field.name() + " = " + keep(field) + ";\n")
                + "    }\n"
                + (dice.oneIn(3) ? "" : equalsAndHashCode(fields))
                + "}\n");
    }

    private static String equalsAndHashCode(List<Field> fields) {
        return """
                    @Override public boolean equals(Object other) { return other instanceof $T that && %s; }
                    @Override public int hashCode() { return Objects.hash(%s); }
                """.formatted(
                        join(fields, " && ", field -> "Objects.equals(%1$s, that.%1$s)".formatted(field.name())),
                        join(fields, ", ", field -> "(Object) " + field.name()));
    }

    private String declare(String template) {
        String name = declarations.newName();
        declarations.add(name, template);
        return name;
    }

    /** Two fields can have the given type, so that they can share an object. */
    private List<Field> fieldsAround(GeneratedType part) {
        List<GeneratedType> types = new ArrayList<>();
        for (int count = dice.upTo(2); count > 0; count--) {
            types.add(dice.oneIn(4) ? part : siblings.get());
        }
        int position = dice.upTo(types.size());
        List<Field> fields = new ArrayList<>();
        // The names are not in alphabetical order, in which a serializer could write them.
        types.forEach(type -> fields.add(new Field("other" + (types.size() - fields.size()), type)));
        fields.add(position, new Field("part", part));
        return fields;
    }

    /** What a constructor keeps of a parameter. A stored map needs the copy of a container. */
    private String keep(Field field) {
        String container = field.type().erased().replace("java.util.", "");
        if (List.of("List", "Set", "Map").contains(container) && !dice.oneIn(4)) {
            return container + ".copyOf(" + field.name() + ")";
        }
        return !field.type().isPrimitive() && dice.oneIn(5)
                ? "Objects.requireNonNull(" + field.name() + ")"
                : field.name();
    }

    private List<String> constructed(String name, List<Field> fields) {
        GeneratedType part = fields.stream()
                .filter(field -> field.name().equals("part"))
                .findFirst()
                .orElseThrow()
                .type();
        List<String> values = new ArrayList<>();
        for (String value : part.values()) {
            values.add(construct(name, fields, (field, ordinary) -> field.name().equals("part") ? value : ordinary));
        }
        if (fields.size() > 1) {
            values.add(construct(
                    name, fields, (field, ordinary) -> dice.pick(field.type().values())));
        }
        if (fields.stream().filter(field -> field.type().equals(part)).count() > 1) {
            String shared =
                    construct(name, fields, (field, ordinary) -> field.type().equals(part) ? "same" : ordinary);
            values.add("with(" + part.ordinary() + ", same -> " + shared + ")");
        }
        return values;
    }

    private static String construct(String name, List<Field> fields, BiFunction<Field, String, String> values) {
        return "new " + name + "("
                + join(
                        fields,
                        ", ",
                        field -> "as(" + values.apply(field, field.type().ordinary()) + ")") + ")";
    }

    private static String parameters(List<Field> fields) {
        return join(fields, ", ", field -> field.type().name() + " " + field.name());
    }

    private static String join(List<Field> fields, String separator, Function<Field, String> source) {
        return fields.stream().map(source).collect(Collectors.joining(separator));
    }
}
