package io.raftify.compatibility;

import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The object graphs, constants and comparators in the recorded data of format level 4. Keep its names, types and behavior unchanged.
 */
class Catalog {

    /** Adds this bean to the ledger application, beside the {@link InvoiceDesk}. */
    static final String OPTION = InvoiceDesk.OPTION + ",catalog";

    /** A constant without {@code equals}. */
    static final class Unit {

        static final Unit PIECE = new Unit("piece");

        final String name;

        private Unit(String name) {
            this.name = name;
        }
    }

    record Slot(int row, String side) {}

    static final class Item {

        final Shelf shelf;
        final Unit unit = Unit.PIECE;

        Item(Shelf shelf) {
            this.shelf = shelf;
        }
    }

    static final class Shelf {

        final String name;
        final SortedSet<String> labels = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        final Map<Slot, Item> items = new LinkedHashMap<>();
        long number;

        /** One item is in two slots, and refers back to the shelf. */
        Shelf(String name) {
            this.name = name;
            labels.addAll(List.of("Zinc", "größe", "apple"));
            Item item = new Item(this);
            items.put(new Slot(2, "left"), item);
            items.put(new Slot(1, "right"), item);
        }

        /** Shows the identities and the comparator as well as the values. */
        String describe() {
            List<Item> all = List.copyOf(items.values());
            return name + " " + number + " " + labels + " " + items.keySet() + ", ignores case "
                    + labels.contains("APPLE") + ", shared " + (all.get(0) == all.get(1)) + ", cycle "
                    + (all.get(0).shelf == this) + ", constant " + (all.get(0).unit == Unit.PIECE);
        }
    }

    @ReplicatedState
    private final Map<String, Shelf> shelves = new TreeMap<>();

    @ReplicatedState
    private final AtomicLong visits = new AtomicLong();

    @ReplicatedCommand("catalog.stock")
    public Shelf stock(@IdempotencyKey String id, Shelf shelf) {
        shelves.put(shelf.name, shelf);
        shelf.number = shelves.size();
        return shelf;
    }

    /** Has no key, so a client identifies the call by its session. */
    @ReplicatedCommand("catalog.visit")
    public long visit() {
        return visits.incrementAndGet();
    }

    @ReplicatedQuery
    public List<String> content() {
        List<String> content = new ArrayList<>();
        shelves.values().forEach(shelf -> content.add("shelf " + shelf.describe()));
        content.add("visits " + visits);
        return content;
    }
}
