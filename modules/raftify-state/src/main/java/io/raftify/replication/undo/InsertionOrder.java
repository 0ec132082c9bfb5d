package io.raftify.replication.undo;

import java.util.ArrayList;
import java.util.Collection;
import java.util.ConcurrentModificationException;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * The order of a bean's {@code LinkedHashMap} or {@code LinkedHashSet}, kept from one command to the next. The JDK does not tell the
 * position of a key, so each removal would otherwise need a search.
 */
final class InsertionOrder {

    private static final int SLACK = 64;

    private final Collection<@Nullable Object> keys;

    /** Every present key, and some removed ones. If a key is here twice, its last place counts. */
    private final List<@Nullable Object> history;

    /** It fails after any structural change, so it also reveals the changes that no command has noted. */
    private Iterator<?> witness;

    InsertionOrder(Collection<@Nullable Object> keys) {
        this.keys = keys;
        this.history = new ArrayList<>(keys);
        this.witness = keys.iterator();
    }

    /** Whether the collection is unchanged since {@link #acceptChanges}. A second question can give a false no. */
    boolean isCurrent() {
        try {
            witness.next();
            return true;
        } catch (ConcurrentModificationException | NoSuchElementException changed) {
            return false;
        }
    }

    InsertionOrder continuedBy(List<@Nullable Object> added) {
        if (history.size() + added.size() > 2L * keys.size() + SLACK) {
            return new InsertionOrder(keys);
        }
        history.addAll(added);
        acceptChanges();
        return this;
    }

    /** The history covers all changes so far. */
    void acceptChanges() {
        witness = keys.iterator();
    }

    List<@Nullable Object> history() {
        return history;
    }
}
