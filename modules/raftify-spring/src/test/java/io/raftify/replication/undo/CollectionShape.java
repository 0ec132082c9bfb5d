package io.raftify.replication.undo;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedSet;
import java.util.Stack;
import java.util.TreeSet;
import java.util.Vector;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Collections of several classes, which are new or copies of a part of the state. */
@SuppressWarnings({"JdkObsolete", "UndefinedEquals"})
@NullMarked
final class CollectionShape<E, C extends Collection<E>> implements Shape<C> {

    /** More than a nested collection may have without a facade. */
    static final int LARGE = 70;

    private final Shape<E> element;
    private final BiFunction<Turn, Collection<E>, C> copy;

    CollectionShape(Shape<E> element, BiFunction<Turn, Collection<E>, C> copy) {
        this.element = element;
        this.copy = copy;
    }

    static <E> Shape<List<E>> listOf(Shape<E> element) {
        return new CollectionShape<>(element, CollectionShape::newList);
    }

    static <E> Shape<Collection<E>> collectionOf(Shape<E> element) {
        return new CollectionShape<E, Collection<E>>(
                element, (turn, content) -> switch (turn.below(element.isKey() ? 4 : 2)) {
                    case 0 -> newList(turn, content);
                    case 1 -> newQueue(turn, content);
                    default -> newKeyed(turn, content);
                });
    }

    private static <E> List<E> newList(Turn turn, Collection<E> content) {
        return switch (turn.below(turn.needsSnapshots() ? 8 : 12)) {
            case 0 -> new LinkedList<>(content);
            case 1 -> new Vector<>(content);
            case 2 -> content.stream().collect(Collectors.toCollection(Stack::new));
            case 3 -> new CopyOnWriteArrayList<>(content);
            case 4 -> Collections.unmodifiableList(new ArrayList<>(content));
            case 8 -> List.copyOf(new ArrayList<>(content));
            case 9 -> content.stream().toList();
            case 10 -> Collections.synchronizedList(new ArrayList<>(content));
            case 11 -> content instanceof List<E> list ? Collections.unmodifiableList(list) : new ArrayList<>(content);
            default -> new ArrayList<>(content);
        };
    }

    private static <E> Collection<E> newQueue(Turn turn, Collection<E> content) {
        return switch (turn.below(5)) {
            case 0 -> new ConcurrentLinkedQueue<>(content);
            case 1 -> new ConcurrentLinkedDeque<>(content);
            case 2 -> new LinkedBlockingQueue<>(content);
            default -> new ArrayDeque<>(content);
        };
    }

    private static <E> Collection<E> newKeyed(Turn turn, Collection<E> content) {
        return switch (turn.below(7)) {
            case 0 -> new HashSet<>(content);
            case 1 -> new TreeSet<>(content);
            case 2 -> new ConcurrentSkipListSet<>(content);
            case 3 -> content.stream().collect(Collectors.toCollection(ConcurrentHashMap::newKeySet));
            case 4 -> new PriorityQueue<>(content);
            case 5 -> new CopyOnWriteArraySet<>(content);
            default -> new LinkedHashSet<>(content);
        };
    }

    @Override
    public C create(Turn turn) {
        Optional<C> original = turn.oneIn(3) ? turn.held(this).filter(held -> isOrdered(turn, held)) : Optional.empty();
        if (original.isPresent()) {
            return copy.apply(turn, original.get());
        }
        List<E> content = new ArrayList<>();
        for (int left = turn.size(); left > 0; left--) {
            content.add(turn.value(element));
        }
        if (element instanceof WordShape && turn.oneIn(3)) {
            IntStream.range(0, LARGE).forEach(number -> content.add(word(number)));
        }
        return copy.apply(turn, content);
    }

    @SuppressWarnings("unchecked")
    private E word(int number) {
        return (E) WordShape.numbered(number);
    }

    @Override
    public void use(Turn turn, C collection) {
        boolean ordered = isOrdered(turn, collection);
        CollectionSteps<E> steps = new CollectionSteps<>(turn, element, collection, ordered);
        if (collection.size() < 3 && turn.oneIn(2)) {
            new Choice(turn)
                    .see("fill", () -> collection.addAll(steps.values()))
                    .take();
        }
        C other = turn.held(this).orElse(collection);
        // What an ArrayDeque does with itself as an argument depends on its capacity.
        boolean predictable = !(collection instanceof ArrayDeque) || turn.mayDependOnLayout();
        if (turn.oneIn(6) && ordered && predictable && isOrdered(turn, other) && collection.size() < LARGE) {
            new Choice(turn)
                    .see("equals(held)", () -> collection.equals(other))
                    .see("containsAll(held)", () -> collection.containsAll(other))
                    .see("addAll(held)", () -> collection.addAll(other))
                    .see("removeAll(held)", () -> collection.removeAll(other))
                    .see("retainAll(held)", () -> collection.retainAll(other))
                    .take();
        } else {
            steps.take();
        }
    }

    private boolean isOrdered(Turn turn, Collection<E> collection) {
        return !(collection instanceof Set)
                || collection instanceof SortedSet
                || collection instanceof LinkedHashSet
                || collection instanceof CopyOnWriteArraySet
                || WordShape.hasKnownHashOrder(turn, element);
    }

    @Override
    public String label(C collection) {
        return "collection of " + collection.size();
    }
}
