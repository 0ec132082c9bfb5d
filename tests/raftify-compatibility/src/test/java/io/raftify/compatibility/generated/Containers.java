package io.raftify.compatibility.generated;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Puts a type into the JDK's containers. Each has a value for each value of that type, and a few edge values of its own. */
final class Containers {

    private static final int EDGE_VALUES = 3;

    /** In these templates, {@code %s} stands for the elements. */
    private static final List<String> PLAIN_LISTS =
            List.of("List.of(%s)", "Arrays.stream(new Object[] {%s}).toList()", "fill(new ArrayList<>(), %s)");

    private static final List<String> OTHER_LISTS = List.of(
            "Arrays.asList(%s)",
            "fill(new LinkedList<>(), %s)",
            "fill(new ArrayList<Object>() {}, %s)",
            "fill(new java.util.concurrent.CopyOnWriteArrayList<>(), %s)",
            "Collections.unmodifiableList(Arrays.asList(%s))",
            "Arrays.stream(new Object[] {%s}).toList().subList(0, 1)");

    private static final List<String> SETS =
            List.of("Set.copyOf(Arrays.asList(%s))", "fill(new HashSet<>(), %s)", "fill(new LinkedHashSet<>(), %s)");

    private static final List<String> MAPS = List.of(
            "Map.copyOf(fill(new HashMap<>(), %s))", "fill(new HashMap<>(), %s)", "fill(new LinkedHashMap<>(), %s)");

    /** Values that a container can hold only after an unchecked cast. */
    private static final List<String> STRANGERS = List.of("7", "7L", "\"7\"", "1.5", "List.of()", "Optional.empty()");

    private final Dice dice;

    Containers(Dice dice) {
        this.dice = dice;
    }

    GeneratedType optional(GeneratedType content) {
        return container(
                "Optional<" + content.boxed() + ">",
                content,
                value -> expression("Optional.ofNullable(%s)", value),
                List.of("Optional.empty()", expression("Optional.of(%s)", dice.pick(STRANGERS))));
    }

    GeneratedType list(GeneratedType element) {
        String ordinary = element.ordinary();
        List<String> edges = new ArrayList<>(List.of(
                "List.of()",
                "new ArrayList<>()",
                "Collections.emptyList()",
                expression(dice.pick(PLAIN_LISTS), ordinary, dice.pick(STRANGERS)),
                "with(" + ordinary + ", same -> " + expression(dice.pick(PLAIN_LISTS), "same", "same") + ")",
                expression("Stream.generate(() -> %s).limit(20).toList()", ordinary)));
        dice.pickAtMost(2, OTHER_LISTS).forEach(list -> edges.add(expression(list, ordinary, ordinary)));
        return container(
                "List<" + element.boxed() + ">",
                element,
                value ->
                        dice.oneIn(2) ? expression(listFor(value), value) : expression(listFor(value), ordinary, value),
                edges);
    }

    private String listFor(String element) {
        return dice.pick(element.equals("null") ? PLAIN_LISTS.subList(1, PLAIN_LISTS.size()) : PLAIN_LISTS);
    }

    GeneratedType array(GeneratedType element) {
        String array = "arrayOf(" + element.erased() + ".class, %s)";
        return container(
                element.name() + "[]",
                element,
                value -> expression(array, value, element.ordinary()),
                List.of(
                        "arrayOf(" + element.erased() + ".class)",
                        "with(" + element.ordinary() + ", same -> " + expression(array, "same", "same") + ")"));
    }

    GeneratedType set(GeneratedType element) {
        return container(
                "Set<" + element.boxed() + ">",
                element,
                value -> element.stableHash()
                        ? expression(dice.pick(SETS), value, element.ordinary())
                        : expression(dice.pick(SETS), value),
                List.of("Set.of()", "new HashSet<>()", expression("fill(new TreeSet<>(), %s)", element.ordinary())));
    }

    GeneratedType mapTo(GeneratedType content) {
        String twice = expression(dice.pick(MAPS), "\"b\"", "same", "\"a\"", "same");
        return container(
                "Map<String, " + content.boxed() + ">",
                content,
                value -> expression(dice.pick(MAPS), "\"b\"", value, "\"a\"", content.ordinary()),
                List.of(
                        "Map.of()",
                        "with(" + content.ordinary() + ", same -> " + twice + ")",
                        expression("fill(new HashMap<>(), %s)", "null", content.ordinary()),
                        expression("fill(new HashMap<>(), %s)", "7", content.ordinary())));
    }

    GeneratedType mapFrom(GeneratedType key) {
        return container(
                "Map<" + key.boxed() + ", Long>",
                key,
                value -> key.stableHash()
                        ? expression(dice.pick(MAPS), value, "1L", key.ordinary(), "2L")
                        : expression(dice.pick(MAPS), value, "1L"),
                List.of("Map.of()", "new HashMap<>()"));
    }

    private GeneratedType container(
            String name, GeneratedType content, UnaryOperator<String> wrap, List<String> edges) {
        return new GeneratedType(name, content.values().stream().map(wrap).toList(), false)
                .withValues(dice.pickAtMost(EDGE_VALUES, edges))
                .withNull();
    }

    /** The cast keeps an array or null from being taken for all elements. */
    private static String expression(String template, String... elements) {
        return template.formatted(
                Stream.of(elements).map(element -> "(Object) " + element).collect(Collectors.joining(", ")));
    }
}
