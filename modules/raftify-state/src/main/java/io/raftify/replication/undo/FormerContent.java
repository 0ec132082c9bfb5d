package io.raftify.replication.undo;

import io.raftify.replication.undo.KeyedChanges.Note;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Works out what a map or a set held before its noted writes. It goes by the identity of the keys, so it runs no code of the application.
 * Only the keys that a note mentions get a link of their own, and the entries between them are copied in bulk.
 */
@SuppressWarnings("ReferenceEquality")
final class FormerContent {

    /** One mentioned entry, or a run of others. */
    private static final class Link {
        final @Nullable Object[] entries;
        final int from;
        final int to;
        Link previous = this;
        Link next = this;

        /** A key that has changed inside a collection can have been added again. */
        @Nullable Link duplicate;

        Link(@Nullable Object[] entries, int from, int to) {
            this.entries = entries;
            this.from = from;
            this.to = to;
        }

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
    private final Link end = new Link(new Object[0], 0, 0);

    /** The entries that the writes have removed. */
    private final Set<Link> returned = new HashSet<>();

    private int size;
    private boolean inOrder = true;

    /** @param later the content after the noted writes */
    FormerContent(Object container, @Nullable Object[] later) {
        this.container = container;
        this.width = container instanceof Map ? 2 : 1;
        this.later = later;
        this.size = later.length / width;
    }

    /** @param order the order before the writes, if the notes lack it */
    Refill before(@Nullable Note last, @Nullable InsertionOrder order) {
        if (last == null) {
            return new Refill(container, later, true);
        }
        linkLaterContent(last);
        for (Note note = last; note != null; note = note.previous()) {
            undo(note);
        }
        return new Refill(container, order == null ? entries() : entriesIn(order), inOrder);
    }

    private void linkLaterContent(Note last) {
        Set<@Nullable Object> mentioned = Collections.newSetFromMap(new IdentityHashMap<>());
        for (Note note = last; note != null; note = note.previous()) {
            mentioned.add(note.key());
            mentioned.add(note.next());
        }
        int run = 0;
        for (int i = 0; i < later.length; i += width) {
            if (mentioned.contains(later[i])) {
                new Link(later, run, i).linkBefore(end);
                insert(later[i], later[i + width - 1], end);
                run = i + width;
            }
        }
        new Link(later, run, later.length).linkBefore(end);
    }

    private void undo(Note note) {
        Link link = links.get(note.key());
        if (size < note.size()) {
            returned.add(insert(note.key(), note.value(), links.getOrDefault(note.next(), end)));
            size++;
        } else if (size > note.size() && link != null) {
            link.unlink();
            returned.remove(link);
            links.compute(note.key(), (key, removed) -> link.duplicate);
            size--;
        } else if (note.present() && link != null) {
            link.entries[1] = note.value();
        }
    }

    private Link insert(@Nullable Object key, @Nullable Object value, Link successor) {
        Link link = new Link(new Object[] {key, value}, 0, width);
        link.linkBefore(successor);
        link.duplicate = links.put(key, link);
        inOrder &= link.duplicate == null;
        return link;
    }

    private @Nullable Object[] entries() {
        return entries(link -> true);
    }

    private @Nullable Object[] entries(Predicate<Link> selected) {
        @Nullable Object[] entries = new Object[size * width];
        int length = 0;
        for (Link link = end.next; link != end; link = link.next) {
            if (selected.test(link)) {
                System.arraycopy(link.entries, link.from, entries, length, link.to - link.from);
                length += link.to - link.from;
            }
        }
        return entries;
    }

    /** The entries that have stayed are in the order of the history already, so one pass from its end merges the others in. */
    private @Nullable Object[] entriesIn(InsertionOrder order) {
        @Nullable Object[] entries = entries(link -> !returned.contains(link));
        int stayed = entries.length - returned.size() * width;
        int free = entries.length;
        List<@Nullable Object> history = order.history();
        for (int i = history.size() - 1; free > stayed; i--) {
            Object key = history.get(i);
            if (stayed > 0 && entries[stayed - width] == key) {
                stayed -= width;
                free -= width;
                System.arraycopy(entries, stayed, entries, free, width);
                continue;
            }
            Link link = links.get(key);
            while (link != null && !returned.remove(link)) {
                link = link.duplicate;
            }
            if (link != null) {
                free -= width;
                System.arraycopy(link.entries, 0, entries, free, width);
            }
        }
        return entries;
    }
}
