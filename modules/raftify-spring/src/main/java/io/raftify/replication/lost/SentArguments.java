package io.raftify.replication.lost;

import io.raftify.replication.isolation.Parts;
import io.raftify.replication.isolation.PartsReader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Decides whether the arguments of a command carry a change without the changed object, as a mapped DTO does. Not thread-safe. */
final class SentArguments {

    private final List<@Nullable Object> arguments;
    private final ObjectGraph graph;
    private final PartsReader reader;
    private @Nullable Set<Object> leaves;

    SentArguments(List<@Nullable Object> arguments, ObjectGraph graph, PartsReader reader) {
        this.arguments = arguments;
        this.graph = graph;
        this.reader = reader;
    }

    boolean carry(Change change) {
        if (change.field() != Change.CONTENT) {
            Object value = change.added().get(0);
            return isCommon(value)
                    ? containAs(change.now().fields().get(change.field()).getName(), value)
                    : containAllOf(value);
        }
        return change.added().stream().allMatch(this::containAllOf)
                && (change.removed().stream().allMatch(this::identify) || containRemainder(change.now()));
    }

    /** Many objects have such a value by coincidence. */
    private static boolean isCommon(@Nullable Object value) {
        return value == null || value instanceof Boolean || Values.isEmptyContainer(value) || Values.isZero(value);
    }

    /** Whether the value is an argument itself, or is in a field with this name. */
    private boolean containAs(String name, @Nullable Object value) {
        for (Baseline sent : graph.baselines().values()) {
            Parts parts = sent.parts();
            for (int i = 0; i < parts.fields().size(); i++) {
                if (parts.fields().get(i).getName().equals(name)
                        && Values.areSame(value, parts.values().get(i), reader)) {
                    return true;
                }
            }
        }
        return arguments.stream().anyMatch(argument -> Values.areSame(value, argument, reader));
    }

    /** The arguments may carry the content of a skipped object, which is unknown. */
    private boolean containAllOf(@Nullable Object value) {
        List<@Nullable Object> all = new ArrayList<>(leavesOf(value));
        all.removeIf(leaf -> leaf != null && reader.skips(leaf));
        boolean onlyCommon = all.stream().allMatch(SentArguments::isCommon);
        return all.stream().filter(leaf -> onlyCommon || !isCommon(leaf)).allMatch(this::contain);
    }

    /** A command that removes an element needs only its id. */
    private boolean identify(@Nullable Object element) {
        return leavesOf(element).stream().anyMatch(leaf -> !isCommon(leaf) && contain(leaf));
    }

    private boolean containRemainder(Parts remainder) {
        boolean sameSize = graph.baselines().values().stream()
                .map(Baseline::parts)
                .anyMatch(sent -> sent.kind() == remainder.kind()
                        && sent.values().size() == remainder.values().size());
        return sameSize && remainder.values().stream().allMatch(value -> isCommon(value) || identify(value));
    }

    private boolean contain(@Nullable Object leaf) {
        if (leaves == null) {
            leaves = leavesIn(graph).stream().map(SentArguments::keyOf).collect(Collectors.toSet());
        }
        return leaves.contains(keyOf(leaf));
    }

    /** Scalars compare by their text, because a mapper may convert an enum or a number. */
    private static Object keyOf(@Nullable Object leaf) {
        if (leaf instanceof Enum<?> constant) {
            return constant.name();
        }
        return Values.isScalar(leaf) ? String.valueOf(leaf) : new Identity(leaf);
    }

    private List<@Nullable Object> leavesOf(@Nullable Object value) {
        return leavesIn(ObjectGraph.of(Collections.singletonList(value), reader, WatchedCopy.MAX_BYTES));
    }

    private static List<@Nullable Object> leavesIn(ObjectGraph graph) {
        List<@Nullable Object> found = new ArrayList<>();
        for (Baseline baseline : graph.baselines().values()) {
            if (baseline.parts().kind() == Parts.Kind.CLONE) {
                found.add(baseline.object());
            } else {
                baseline.parts().values().stream()
                        .filter(value -> !graph.baselines().containsKey(new Identity(value)))
                        .forEach(found::add);
            }
        }
        return found;
    }
}
