package io.raftify.replication.undo;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.ListIterator;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.Stack;
import java.util.Vector;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The methods of lists, queues and sorted sets. */
@SuppressWarnings("JdkObsolete")
@NullMarked
final class OrderedSteps<E> {

    private final CollectionSteps<E> steps;
    private final Turn turn;
    private final Shape<E> element;

    OrderedSteps(CollectionSteps<E> steps) {
        this.steps = steps;
        this.turn = steps.turn;
        this.element = steps.element;
    }

    /** Returns whether the collection has any such method. */
    @SuppressWarnings("unchecked")
    boolean addTo(Choice choice, Collection<E> collection) {
        if (collection instanceof List<E> list) {
            addListSteps(choice, list);
        }
        if (collection instanceof Vector<E> vector) {
            addVectorSteps(choice, vector);
        }
        if (collection instanceof Queue<E> queue) {
            choice.see("offer", () -> queue.offer(steps.value()))
                    .use("peek", element, queue::peek)
                    .use("element", element, queue::element)
                    .use("poll", element, queue::poll)
                    .use("remove()", element, queue::remove);
        }
        if (collection instanceof Deque<E> deque) {
            addDequeSteps(choice, deque);
        }
        if (collection instanceof NavigableSet<E> set) {
            addSortedSteps(choice, set);
        }
        boolean sequenced = Sequenced.COLLECTION.isInstance(collection);
        if (sequenced) {
            for (String method : List.of("getFirst", "getLast", "removeFirst", "removeLast")) {
                choice.step(method, () -> useEnd(method, (E) Sequenced.COLLECTION.call(collection, method)));
            }
            for (String method : List.of("addFirst", "addLast")) {
                choice.see(method, () -> Sequenced.COLLECTION.call(collection, method, steps.value()));
            }
            choice.step(
                    "reversed", () -> steps.useView((Collection<E>) Sequenced.COLLECTION.call(collection, "reversed")));
        }
        return sequenced
                || collection instanceof List
                || collection instanceof Queue
                || collection instanceof NavigableSet;
    }

    private void useEnd(String method, @Nullable E end) {
        if (method.startsWith("get") || element.mayBeKept(turn)) {
            turn.use(element, end);
        }
    }

    /** Sometimes out of bounds. */
    private int index(List<E> list) {
        return turn.oneIn(12) ? list.size() + turn.below(2) : turn.below(Math.max(1, list.size()));
    }

    private void addListSteps(Choice choice, List<E> list) {
        Comparator<E> byLabel = Comparator.comparing(each -> turn.label(element, each));
        choice.use("get", element, () -> list.get(index(list)))
                .use("set", element, () -> list.set(index(list), steps.value()))
                .use("remove(index)", element, () -> list.remove(index(list)))
                .step("add(index)", () -> list.add(index(list), steps.value()))
                .see("addAll(index)", () -> list.addAll(index(list), steps.values()))
                .see("indexOf", () -> list.indexOf(steps.value()) + " " + list.lastIndexOf(steps.value()))
                .step("sort", () -> list.sort(turn.oneIn(2) ? byLabel : byLabel.reversed()))
                .step("reverse", () -> Collections.reverse(list))
                .step("replaceAll", () -> replaceSome(list))
                .step("listIterator", () -> edit(list.listIterator(index(list))))
                .step("subList", () -> steps.useView(list.subList(turn.below(2), index(list))))
                .step(
                        "many swaps",
                        () -> turn.repeat(200, () -> Collections.swap(list, 0, turn.below(Math.max(1, list.size())))));
    }

    private void replaceSome(List<E> list) {
        Predicate<E> filter = steps.filter();
        E replacement = steps.value();
        steps.visit(each -> list.replaceAll(old -> {
            each.accept(old);
            return filter.test(old) ? replacement : old;
        }));
    }

    private void edit(ListIterator<E> iterator) {
        turn.repeat(
                6,
                () -> new Choice(turn)
                        .use("next", element, iterator::next)
                        .use("previous", element, iterator::previous)
                        .see("nextIndex", iterator::nextIndex)
                        .step("set", () -> iterator.set(steps.value()))
                        .step("add", () -> iterator.add(steps.value()))
                        .step("remove", iterator::remove)
                        .take());
    }

    private void addVectorSteps(Choice choice, Vector<E> vector) {
        choice.use("firstElement", element, vector::firstElement)
                .step("elements", () -> steps.visit(vector.elements().asIterator()::forEachRemaining))
                .step("insertElementAt", () -> vector.insertElementAt(steps.value(), index(vector)));
        if (vector instanceof Stack<E> stack) {
            choice.use("push", element, () -> stack.push(steps.value()))
                    .use("pop", element, stack::pop)
                    .use("peek", element, stack::peek)
                    .see("search", () -> stack.search(steps.value()));
        }
    }

    private void addDequeSteps(Choice choice, Deque<E> deque) {
        choice.step("push", () -> deque.push(steps.value()))
                .see("offerFirst", () -> deque.offerFirst(steps.value()))
                .step("addLast", () -> deque.addLast(steps.value()))
                .use("pop", element, deque::pop)
                .use("peekLast", element, deque::peekLast)
                .use("pollLast", element, deque::pollLast)
                .see("removeFirstOccurrence", () -> deque.removeFirstOccurrence(steps.value()))
                .see("removeLastOccurrence", () -> deque.removeLastOccurrence(steps.value()))
                .step("descendingIterator", () -> steps.removeBy(deque.descendingIterator()));
    }

    private void addSortedSteps(Choice choice, NavigableSet<E> set) {
        choice.use("first", element, set::first)
                .use("last", element, set::last)
                .use("floor", element, () -> set.floor(steps.value()))
                .use("higher", element, () -> set.higher(steps.value()))
                .use("pollFirst", element, set::pollFirst)
                .use("pollLast", element, set::pollLast)
                .step("descendingIterator", () -> steps.removeBy(set.descendingIterator()))
                .step("descendingSet", () -> steps.useView(set.descendingSet()))
                .step("headSet", () -> steps.useView(set.headSet(steps.value())))
                .step("tailSet", () -> steps.useView(set.tailSet(steps.value(), turn.oneIn(2))))
                .step("subSet", () -> steps.useView(set.subSet(steps.value(), steps.value())));
    }
}
