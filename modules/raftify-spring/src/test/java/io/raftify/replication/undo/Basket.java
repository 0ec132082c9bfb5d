package io.raftify.replication.undo;

import io.raftify.convert.ValueConverter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** A converted value whose stored form holds read-only views of its private collections. */
final class Basket {

    static final Shape<Basket> SHAPE = new SimpleShape<>(
            turn -> new Basket().add(WordShape.numbered(turn.below(3))),
            Basket::toString,
            (choice, turn, basket) -> choice.see("toString", basket::toString)
                    .step("add", () -> turn.change(basket).add(WordShape.numbered(turn.below(3))))
                    .step("reverse", () -> Collections.reverse(turn.change(basket).items))
                    .step("empty", () -> turn.change(basket).counts.clear()));

    private final List<String> items = new ArrayList<>();
    private final SortedMap<String, Integer> counts = new TreeMap<>();

    private Basket add(String item) {
        items.add(item);
        counts.merge(item, 1, Integer::sum);
        return this;
    }

    @Override
    public String toString() {
        return items + " " + counts;
    }

    sealed interface Form {}

    record Views(List<String> items, SortedMap<String, Integer> counts) implements Form {}

    static final class Converter implements ValueConverter<Basket, Form> {
        @Override
        public Form toStored(Basket basket) {
            return new Views(
                    Collections.unmodifiableList(basket.items), Collections.unmodifiableSortedMap(basket.counts));
        }

        @Override
        public Basket fromStored(Form form) {
            Views views = (Views) form;
            Basket basket = new Basket();
            basket.items.addAll(views.items());
            basket.counts.putAll(views.counts());
            return basket;
        }
    }
}
