package io.raftify.replication.undo;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.Spliterator;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** The methods of {@link Collection}, on a collection or a view. */
@NullMarked
final class CollectionSteps<E> {

    private static final int MAX_SIZE = 150;

    final Turn turn;
    final Shape<E> element;
    private final Collection<E> collection;
    private final boolean ordered;

    /** @param ordered whether the collection iterates in the same order in both worlds */
    CollectionSteps(Turn turn, Shape<E> element, Collection<E> collection, boolean ordered) {
        this.turn = turn;
        this.element = element;
        this.collection = collection;
        this.ordered = ordered;
    }

    /** Takes a few steps. */
    void take() {
        turn.repeat(3, () -> choice().take());
    }

    void useView(Collection<E> view) {
        turn.descend(new CollectionSteps<>(turn, element, view, ordered)::take);
    }

    E value() {
        return turn.value(element);
    }

    List<E> values() {
        List<E> values = new ArrayList<>();
        turn.repeat(4, () -> values.add(value()));
        return values;
    }

    /** By a fault of the JDK, the entry set of an unmodifiable map returns modifiable entries to a generator. No rollback covers those. */
    private Object[] toGeneratedArray() {
        return collection.getClass().getName().endsWith("$UnmodifiableEntrySet")
                ? collection.toArray()
                : collection.toArray(Object[]::new);
    }

    private Choice choice() {
        Choice choice = new Choice(turn);
        boolean special = turn.oneIn(2) && new OrderedSteps<>(this).addTo(choice, collection);
        if (!special) {
            addReads(choice);
            addWrites(choice);
        }
        return choice;
    }

    private void addReads(Choice choice) {
        choice.see("contains", () -> collection.contains(value()))
                .see("containsAll", () -> collection.containsAll(values()))
                .step(
                        "for",
                        () -> visit(each -> {
                            for (E next : collection) {
                                each.accept(next);
                            }
                        }))
                .step("forEach", () -> visit(collection::forEach))
                .step("forEachRemaining", () -> visit(collection.iterator()::forEachRemaining))
                .step("stream", () -> visit(collection.stream().filter(filter())::forEach))
                .step("spliterator", this::split)
                .step("toArray", () -> useOneOf(cast(collection.toArray())))
                .step("toArray(array)", () -> useOneOf(cast(collection.toArray(new Object[0]))))
                .step("toArray(generator)", () -> useOneOf(cast(toGeneratedArray())));
        if (ordered) {
            choice.use(
                    "findFirst",
                    element,
                    () -> collection.stream().skip(turn.below(3)).findFirst().orElse(null));
        }
        if (ordered && element.isKey()) {
            choice.see("toString", collection::toString);
        }
        if (!turn.needsSnapshots()) {
            choice.step(
                    "parallelStream", () -> useOneOf(collection.parallelStream().toList()));
        }
    }

    private void addWrites(Choice choice) {
        if (collection.size() < MAX_SIZE) {
            choice.see("add", () -> collection.add(value())).see("addAll", () -> collection.addAll(values()));
        }
        if (ordered || collection instanceof Set) {
            choice.see("remove", () -> collection.remove(value())).step("move to the end", this::moveToEnd);
        }
        choice.see("removeAll", () -> collection.removeAll(values()))
                .step("removeIf", this::removeIf)
                .step("iterator.remove", () -> removeBy(collection.iterator()));
        if (turn.oneIn(4)) {
            choice.step("clear", collection::clear).see("retainAll", () -> collection.retainAll(values()));
        }
        if (ordered) {
            choice.step("removeIf that throws", this::removeUntilFailure);
        }
        if (ordered && (turn.mayDependOnLayout() || collection instanceof List)) {
            choice.step("write in forEach", () -> collection.forEach(interference()))
                    .step("write in a stream", () -> collection.stream().forEach(interference()))
                    .step("write in a loop", () -> {
                        Consumer<E> write = interference();
                        for (E next : collection) {
                            write.accept(next);
                        }
                    });
        }
    }

    /** Selects about a third of the elements, whatever their order. */
    Predicate<E> filter() {
        int salt = turn.below(3);
        return each -> Math.floorMod(turn.label(element, each).hashCode(), 3) == salt;
    }

    void visit(Consumer<Consumer<E>> loop) {
        List<E> visited = new ArrayList<>();
        boolean touches = turn.oneIn(2);
        loop.accept(each -> {
            visited.add(each);
            if (touches && each != null) {
                element.touch(each);
            }
        });
        useOneOf(visited);
    }

    private void useOneOf(List<E> found) {
        List<E> elements = new ArrayList<>(found);
        if (!ordered) {
            elements.sort(Comparator.comparing(each -> turn.label(element, each)));
        }
        List<String> labels =
                elements.stream().map(each -> turn.label(element, each)).toList();
        turn.see(labels);
        if (!elements.isEmpty()) {
            int index = turn.below(elements.size());
            if (ordered || Collections.frequency(labels, labels.get(index)) == 1) {
                turn.use(element, elements.get(index));
            }
        }
    }

    @SuppressWarnings("unchecked")
    private List<E> cast(Object[] elements) {
        return (List<E>) Arrays.asList(elements);
    }

    private void split() {
        Spliterator<E> rest = collection.spliterator();
        turn.see(rest.characteristics() + " " + rest.getExactSizeIfKnown());
        visit(each -> {
            Spliterator<E> prefix = rest.trySplit();
            if (prefix != null) {
                prefix.forEachRemaining(each);
            }
            if (rest.tryAdvance(each)) {
                rest.forEachRemaining(each);
            }
        });
    }

    private void moveToEnd() {
        E moved = value();
        turn.see(collection.remove(moved));
        turn.see(collection.add(moved));
    }

    private void removeIf() {
        Predicate<E> filter = filter();
        List<E> removed = new ArrayList<>();
        turn.see(collection.removeIf(each -> filter.test(each) && removed.add(each)));
        useRemoved(removed);
    }

    void removeBy(Iterator<E> iterator) {
        Predicate<E> filter = filter();
        List<E> removed = new ArrayList<>();
        while (iterator.hasNext()) {
            E next = iterator.next();
            if (filter.test(next)) {
                iterator.remove();
                removed.add(next);
            }
        }
        useRemoved(removed);
    }

    private void useRemoved(List<E> removed) {
        if (element.mayBeKept(turn)) {
            useOneOf(removed);
        }
    }

    private void removeUntilFailure() {
        Predicate<E> filter = filter();
        AtomicInteger calls = new AtomicInteger(turn.below(4));
        collection.removeIf(each -> {
            if (calls.getAndDecrement() == 0) {
                throw new IllegalStateException("The callback fails");
            }
            return !filter.test(each);
        });
    }

    /** A callback that changes the collection at one of its calls. */
    private Consumer<E> interference() {
        AtomicInteger calls = new AtomicInteger(turn.below(3));
        E added = value();
        boolean adds = turn.oneIn(2);
        return each -> {
            turn.see(turn.label(element, each));
            if (calls.getAndDecrement() == 0) {
                turn.see(adds ? collection.add(added) : collection.remove(each));
            }
        };
    }
}
