package io.raftify.replication.undo;

import com.google.common.collect.Multimap;
import java.util.BitSet;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The mutable values that the {@link LibraryConverters} convert. */
@SuppressWarnings("JavaUtilDate")
@NullMarked
final class ConvertedShapes {

    private ConvertedShapes() {}

    /** Whether a rollback may replace the value: the command has changed it, or can have changed an entity in it. */
    static boolean isReplaceable(Turn turn, Object value) {
        return turn.hasChanged(value)
                || (value instanceof Multimap<?, ?> multimap
                        && multimap.values().stream().anyMatch(each -> each != null && !(each instanceof String)));
    }

    static Shape<BitSet> bits() {
        return new SimpleShape<>(
                turn -> BitSet.valueOf(new long[] {turn.below(16)}),
                BitSet::toString,
                (choice, turn, bits) -> choice.see("cardinality", bits::cardinality)
                        .step("flip", () -> turn.change(bits).flip(turn.below(100))));
    }

    static Shape<Date> date() {
        return new SimpleShape<>(
                turn -> new Date(turn.below(5)),
                date -> "date " + date.getTime(),
                (choice, turn, date) -> choice.see("getTime", date::getTime)
                        .step("setTime", () -> turn.change(date).setTime(turn.below(5))));
    }

    static Shape<JsonNode> json() {
        return new SimpleShape<>(
                turn -> JsonMapper.shared().createObjectNode().put("k" + turn.below(3), 1),
                JsonNode::toString,
                (choice, turn, json) -> choice.see("size", json::size)
                        .see("put", () -> turn.change((ObjectNode) json).put("k" + turn.below(3), turn.below(3)))
                        .see("remove", () -> turn.change((ObjectNode) json).remove("k" + turn.below(3)))
                        .see(
                                "add to a child",
                                () -> turn.change((ObjectNode) json)
                                        .withArrayProperty("list")
                                        .add(turn.below(3))));
    }

    static <V, M extends Multimap<String, V>> Shape<M> multimapOf(Shape<V> values, Supplier<M> empty) {
        return new SimpleShape<>(
                turn -> filled(turn, values, empty.get()),
                multimap -> "multimap of " + multimap.size(),
                (choice, turn, multimap) -> {
                    String key = WordShape.numbered(turn.below(3));
                    return choice.see("containsEntry", () -> multimap.containsEntry(key, turn.value(values)))
                            .see("put", () -> turn.change(multimap).put(key, turn.value(values)))
                            .see("remove", () -> turn.change(multimap).remove(key, turn.value(values)))
                            .see(
                                    "removeAll",
                                    () -> turn.change(multimap).removeAll(key).size())
                            .step(
                                    "touch all",
                                    () -> multimap.values().stream()
                                            .filter(Objects::nonNull)
                                            .forEach(values::touch))
                            .step("get", () -> {
                                Collection<V> view = turn.change(multimap).get(key);
                                new CollectionSteps<>(turn, values, view, view instanceof List).take();
                            });
                });
    }

    private static <V, M extends Multimap<String, V>> M filled(Turn turn, Shape<V> values, M multimap) {
        turn.repeat(4, () -> multimap.put(WordShape.numbered(turn.below(3)), turn.value(values)));
        return multimap;
    }
}
