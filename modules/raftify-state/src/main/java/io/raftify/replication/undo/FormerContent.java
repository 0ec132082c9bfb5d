package io.raftify.replication.undo;

import io.raftify.replication.undo.KeyedChanges.Note;
import java.util.IdentityHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Works out what a map or a set held before its noted writes. It goes by the identity of the keys, so it runs no code of the application. */
@SuppressWarnings("ReferenceEquality")
final class FormerContent {

    private static final class Link {
        @Nullable Object key;

        @Nullable Object value;

        Link previous = this;
        Link next = this;

        /** A key that has changed inside a collection can have been added again. */
        @Nullable Link duplicate;

        void unlink() {
            previous.next = next;
            next.previous = previous;
        }

        void linkBefore(Link successor) {
            next = successor;
            previous = successor.previous;
            previous.next = this;
            successor.previous = this;
        }
    }

    private final Object container;
    private final int width;
    private final @Nullable Object[] later;
    private final IdentityHashMap<@Nullable Object, Link> links = new IdentityHashMap<>();
    private final Link end = new Link();
    private int size;
    private boolean inOrder = true;

    /** @param later the content after the noted writes */
    FormerContent(Object container, @Nullable Object[] later) {
        this.container = container;
        this.width = container instanceof Map ? 2 : 1;
        this.later = later;
    }

    /** @param order the order before the writes, if the notes lack it */
    Refill before(@Nullable Note last, @Nullable InsertionOrder order) {
        if (last == null) {
            return new Refill(container, later, true);
        }
        for (int i = 0; i < later.length; i += width) {
            insert(later[i], later[i + width - 1], end);
        }
        for (Note note = last; note != null; note = note.previous()) {
            undo(note);
        }
        if (order != null) {
            order.history().forEach(this::moveToEnd);
        }
        @Nullable Object[] former = new Object[size * width];
        Link link = end.next;
        for (int i = 0; i < former.length; i += width) {
            former[i + width - 1] = link.value;
            former[i] = link.key;
            link = link.next;
        }
        return new Refill(container, former, inOrder);
    }

    private void undo(Note note) {
        Link link = links.get(note.key());
        if (size < note.size()) {
            insert(note.key(), note.value(), links.getOrDefault(note.next(), end));
        } else if (size > note.size() && link != null) {
            link.unlink();
            links.compute(note.key(), (key, removed) -> link.duplicate);
            size--;
        } else if (note.present() && link != null) {
            link.value = note.value();
        }
    }

    private void insert(@Nullable Object key, @Nullable Object value, Link successor) {
        Link link = new Link();
        link.key = key;
        link.value = value;
        link.linkBefore(successor);
        link.duplicate = links.put(key, link);
        inOrder &= link.duplicate == null;
        size++;
    }

    private void moveToEnd(@Nullable Object key) {
        Link link = links.get(key);
        if (link != null) {
            link.unlink();
            link.linkBefore(end);
        }
    }
}
