package io.raftify.replication.stored;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over a range. Each step finds the next key as the map is then, so the map may change meanwhile and the size of the
 * batches, which can differ between members, never shows.
 */
final class Cursor<T> implements Iterator<T> {

    private static final int MAX_BATCH = 256;

    private final SortedRows entries;
    private final Function<Entries.Row, T> mapper;
    private final Range range;
    private Iterator<Entries.Row> batch = Collections.emptyIterator();
    private int batchSize;
    private long batchVersion = -1;
    private Entries.@Nullable Row next;
    private byte @Nullable [] last;
    private byte @Nullable [] removable;

    Cursor(SortedRows entries, Range range, Function<Entries.Row, T> mapper) {
        this.entries = entries;
        this.range = range;
        this.mapper = mapper;
    }

    @Override
    public boolean hasNext() {
        if (next == null) {
            long version = entries.version();
            if (version != batchVersion || !batch.hasNext()) {
                batchSize = version != batchVersion ? 1 : Math.min(MAX_BATCH, 4 * batchSize);
                batchVersion = version;
                Range remaining = last == null ? range : range.from(last, false);
                batch = entries.scan(remaining.start(), remaining.startInclusive(), remaining.descending(), batchSize)
                        .iterator();
            }
            Entries.Row row = batch.hasNext() ? batch.next() : null;
            next = row == null || range.endsBefore(row.position()) ? null : row;
        }
        return next != null;
    }

    @Override
    public T next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        Entries.Row row = Objects.requireNonNull(next);
        next = null;
        // After a change, the row that hasNext() found is only the last resort.
        if (entries.version() != batchVersion && hasNext()) {
            row = Objects.requireNonNull(next);
            next = null;
        }
        removable = row.position();
        last = removable;
        return mapper.apply(row);
    }

    @Override
    public void remove() {
        if (removable == null) {
            throw new IllegalStateException("Call next() before remove().");
        }
        // An index hands out only streams.
        ((Entries) entries).remove(removable);
        removable = null;
    }

    /** The remaining elements. A view's inherited {@code toArray} would scan its range twice, because it first asks for the size. */
    List<T> toList() {
        List<T> elements = new ArrayList<>();
        forEachRemaining(elements::add);
        return elements;
    }

    /** Unlike the default, it neither counts the range first nor hands it to other threads. */
    Spliterator<T> spliterator(int characteristics, @Nullable Comparator<? super T> order) {
        int all =
                characteristics | Spliterator.ORDERED | Spliterator.NONNULL | (order != null ? Spliterator.SORTED : 0);
        return new Spliterators.AbstractSpliterator<T>(Long.MAX_VALUE, all) {
            @Override
            public boolean tryAdvance(Consumer<? super T> action) {
                boolean found = hasNext();
                if (found) {
                    action.accept(next());
                }
                return found;
            }

            @Override
            public @Nullable Spliterator<T> trySplit() {
                return null;
            }

            @Override
            public Comparator<? super T> getComparator() {
                return order != null ? order : super.getComparator();
            }
        };
    }
}
