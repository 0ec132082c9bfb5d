package io.raftify.replication.undo;

import java.util.AbstractCollection;
import java.util.Collection;
import java.util.Iterator;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The argument of a bulk write. The JDK's loop writes each element directly after it has got it from here. */
final class BulkArgument extends AbstractCollection<@Nullable Object> {

    private final Collection<?> elements;
    private final UnaryOperator<@Nullable Object> beforeWrite;
    private final UnaryOperator<@Nullable Object> beforeSearch;

    /** @param beforeSearch runs if the JDK loops over the written collection, and only searches the argument */
    BulkArgument(Collection<?> elements, UnaryOperator<@Nullable Object> beforeWrite, UnaryOperator<@Nullable Object> beforeSearch) {
        this.elements = elements;
        this.beforeWrite = beforeWrite;
        this.beforeSearch = beforeSearch;
    }

    @Override
    public int size() {
        return elements.size();
    }

    @Override
    public boolean contains(@Nullable Object element) {
        return elements.contains(beforeSearch.apply(element));
    }

    @Override
    public Iterator<@Nullable Object> iterator() {
        Iterator<?> all = elements.iterator();
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return all.hasNext();
            }

            @Override
            public @Nullable Object next() {
                return beforeWrite.apply(all.next());
            }
        };
    }
}
