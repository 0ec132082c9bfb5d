package io.raftify.replication.lost;

import io.raftify.replication.isolation.Parts;
import io.raftify.replication.isolation.PartsReader;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * One object of a copy, with the parts that it had when it was returned or last saved.
 *
 * @param owner the nearest field of an entity that leads to the object; null if the object is outside all entities, as a returned
 *     list is
 */
record Baseline(Object object, @Nullable Field owner, Parts parts) {

    /** The owner of the value at an index. */
    @Nullable Field ownerOf(int index) {
        return isEntity() ? parts.fields().get(index) : owner;
    }

    boolean isEntity() {
        return parts.kind() == Parts.Kind.FIELDS && parts.ofState();
    }

    /** The changed field, or the owner of the changed container. */
    @Nullable Field fieldOf(Change change) {
        return change.field() == Change.CONTENT ? owner : parts.fields().get(change.field());
    }

    /** Returns a baseline that takes one field, or {@link Change#CONTENT}, from other parts of the same object. */
    Baseline with(int field, Parts source) {
        if (field == Change.CONTENT) {
            return new Baseline(object, owner, source);
        }
        List<@Nullable Object> values = new ArrayList<>(parts.values());
        values.set(field, source.values().get(field));
        return new Baseline(object, owner, new Parts(parts.kind(), parts.ofState(), parts.fields(), values));
    }

    /** The changes that would have changed the state if the object were not a copy. */
    List<Change> changes(PartsReader reader) {
        return changesBy((before, after) -> Values.areSame(before, after, reader), reader);
    }

    /** Like {@link #changes}, but a part that was replaced by an equal object counts as changed. */
    List<Change> shallowChanges(PartsReader reader) {
        return changesBy(Values::areIdentical, reader);
    }

    private List<Change> changesBy(BiPredicate<@Nullable Object, @Nullable Object> same, PartsReader reader) {
        Parts now = reader.read(object);
        if (now == null || hasSameValues(now)) {
            return List.of();
        }
        return switch (parts.kind()) {
            case FIELDS -> parts.ofState() ? changedFields(now, same) : List.of();
            case ELEMENTS, ENTRIES -> changedElements(now, same, reader);
            case POSITIONS -> owner == null ? changedElements(now, same, reader) : changedPositions(now, same);
            case CLONE -> parts.ofState() ? changedPositions(now, same) : List.of();
        };
    }

    boolean hasSameValues(Parts now) {
        if (parts.kind() == Parts.Kind.CLONE) {
            return Arrays.deepEquals(parts.values().toArray(), now.values().toArray());
        }
        boolean same = parts.values().size() == now.values().size();
        for (int i = 0; same && i < now.values().size(); i++) {
            same = Values.areIdentical(parts.values().get(i), now.values().get(i));
        }
        return same;
    }

    private List<Change> changedFields(Parts now, BiPredicate<@Nullable Object, @Nullable Object> same) {
        List<Change> changes = new ArrayList<>();
        for (int i = 0; i < parts.fields().size(); i++) {
            Field field = parts.fields().get(i);
            Object before = parts.values().get(i);
            Object after = now.values().get(i);
            if (!same.test(before, after) && !isLazyInitialization(field, before, after)) {
                String name = object.getClass().getSimpleName() + "." + field.getName();
                changes.add(new Change(name, i, Collections.singletonList(after), List.of(), now));
            }
        }
        return changes;
    }

    /** Reading an object can create an empty collection in it, or cache its hash code. */
    private static boolean isLazyInitialization(Field field, @Nullable Object before, @Nullable Object after) {
        if (after instanceof Integer && (before == null || before.equals(0))) {
            return field.getName().toLowerCase(Locale.ROOT).contains("hash");
        }
        return before == null && Values.isEmptyContainer(after);
    }

    private List<Change> changedPositions(Parts now, BiPredicate<@Nullable Object, @Nullable Object> same) {
        List<@Nullable Object> added = new ArrayList<>();
        for (int i = 0; i < now.values().size(); i++) {
            if (!same.test(parts.values().get(i), now.values().get(i))) {
                added.add(now.values().get(i));
            }
        }
        return added.isEmpty() ? List.of() : changedContent(added, List.of(), now);
    }

    private List<Change> changedElements(
            Parts now, BiPredicate<@Nullable Object, @Nullable Object> same, PartsReader reader) {
        List<List<@Nullable Object>> added = elementsOnlyIn(now, parts);
        List<List<@Nullable Object>> removed = elementsOnlyIn(parts, now);
        if ((removed.isEmpty() && added.isEmpty()) || same.test(removed, added)) {
            return isQueueOfEntity() ? changedPositions(now, same) : List.of();
        }
        if (owner == null) {
            // A caller may filter a collection. It may also change a container that the query must have built for it.
            removed.removeIf(
                    element -> parts.kind() != Parts.Kind.ENTRIES || !reader.stateCanHold(object, element.get(1)));
            added.removeIf(element -> !reader.stateCanHold(object, element.get(element.size() - 1)));
        }
        if (added.isEmpty() && removed.isEmpty()) {
            return List.of();
        }
        return changedContent(
                new ArrayList<>(added), removed.size() > added.size() ? new ArrayList<>(removed) : List.of(), now);
    }

    /** A caller may sort a list for display, and a priority queue orders itself. The order of any other queue is data. */
    private boolean isQueueOfEntity() {
        if (owner == null || object instanceof PriorityQueue<?> || object instanceof PriorityBlockingQueue<?>) {
            return false;
        }
        Class<?> type = object instanceof LinkedList<?> ? owner.getType() : object.getClass();
        return Queue.class.isAssignableFrom(type) && !List.class.isAssignableFrom(type);
    }

    private List<Change> changedContent(List<@Nullable Object> added, List<@Nullable Object> removed, Parts now) {
        String name = owner != null
                ? owner.getDeclaringClass().getSimpleName() + "." + owner.getName()
                : "The returned " + object.getClass().getSimpleName();
        return List.of(new Change(name, Change.CONTENT, added, removed, now));
    }

    private static List<List<@Nullable Object>> elementsOnlyIn(Parts one, Parts other) {
        Map<List<Object>, Integer> unmatched = new HashMap<>();
        elements(other).forEach(element -> unmatched.merge(keyOf(element), 1, Integer::sum));
        List<List<@Nullable Object>> found = new ArrayList<>();
        for (List<@Nullable Object> element : elements(one)) {
            if (unmatched.merge(keyOf(element), -1, Integer::sum) < 0) {
                found.add(element);
            }
        }
        return found;
    }

    /** Each element is a list of one value, or of a key and its value. It is no view, because the reader would skip that. */
    private static List<List<@Nullable Object>> elements(Parts container) {
        int width = container.kind() == Parts.Kind.ENTRIES ? 2 : 1;
        List<List<@Nullable Object>> elements = new ArrayList<>();
        for (int i = 0; i < container.values().size(); i += width) {
            elements.add(new ArrayList<>(container.values().subList(i, i + width)));
        }
        return elements;
    }

    private static List<Object> keyOf(List<@Nullable Object> element) {
        return element.stream().map(Values::key).toList();
    }
}
