package io.raftify.replication.undo;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Objects, records and arrays that hold values of another shape. */
@NullMarked
final class HolderShapes {

    static final class Box<T> {
        @Nullable T content;
    }

    record Parcel<T>(int number, T content) {}

    /** Its declared types show that the collections hold nothing mutable. */
    record Note(List<String> words, Map<String, String> attributes) {}

    private HolderShapes() {}

    static <T> Shape<Box<T>> boxOf(Shape<T> content) {
        return new SimpleShape<>(
                turn -> new Box<>(),
                box -> "box",
                (choice, turn, box) ->
                        choice.variable("content", content, () -> box.content, value -> box.content = value));
    }

    static <T> Shape<Parcel<T>> parcelOf(Shape<T> content) {
        return new SimpleShape<>(
                turn -> new Parcel<>(turn.below(3), turn.value(content)),
                parcel -> "parcel " + parcel.number(),
                (choice, turn, parcel) -> choice.use("content", content, parcel::content));
    }

    static Shape<Note> noteOf(Shape<List<String>> words, Shape<Map<String, String>> attributes) {
        return new SimpleShape<>(
                turn -> new Note(turn.value(words), turn.value(attributes)),
                note -> "note",
                (choice, turn, note) ->
                        choice.use("words", words, note::words).use("attributes", attributes, note::attributes));
    }

    static <T> Shape<Optional<T>> optionalOf(Shape<T> content) {
        return new SimpleShape<>(
                turn -> turn.oneIn(5) ? Optional.empty() : Optional.of(turn.value(content)),
                optional -> "optional",
                (choice, turn, optional) -> choice.use("orElse", content, () -> optional.orElse(null)));
    }

    static <T> Shape<AtomicReference<T>> referenceOf(Shape<T> content) {
        return new SimpleShape<>(
                turn -> new AtomicReference<>(turn.value(content)),
                reference -> "reference",
                (choice, turn, reference) -> choice.variable("value", content, reference::get, reference::set)
                        .use(
                                "updateAndGet",
                                content,
                                () -> reference.updateAndGet(old -> turn.oneIn(2) ? old : turn.value(content))));
    }

    static <T> Shape<T[]> arrayOf(Shape<T> element, IntFunction<T[]> empty) {
        return new SimpleShape<>(
                turn -> empty.apply(1 + turn.below(3)), array -> "array of " + array.length, (choice, turn, array) -> {
                    int index = turn.below(array.length);
                    return choice.variable(
                                    "[" + index + "]", element, () -> array[index], value -> array[index] = value)
                            .step("rotate", () -> Collections.rotate(Arrays.asList(array), 1));
                });
    }

    static Shape<long[]> numbers() {
        return new SimpleShape<>(
                turn -> new long[3],
                Arrays::toString,
                (choice, turn, array) -> choice.see("increment", () -> ++array[turn.below(3)]));
    }

    static Shape<AtomicLong> counter() {
        return new SimpleShape<>(
                turn -> new AtomicLong(),
                AtomicLong::toString,
                (choice, turn, counter) -> choice.see("increment", counter::incrementAndGet));
    }
}
