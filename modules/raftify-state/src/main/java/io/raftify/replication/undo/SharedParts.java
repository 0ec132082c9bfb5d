package io.raftify.replication.undo;

import io.raftify.replication.encoding.exact.ConvertedValues;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the objects in a stored form that a rollback must restore in place. Those are the ones that a copy of the converted value has too,
 * such as its entities. Any other part may be a view of the value, which a refill would empty.
 */
final class SharedParts {

    private final Set<Object> ofValue = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Set<Object> ofCopy = Collections.newSetFromMap(new IdentityHashMap<>());
    private final List<Object> shared = new ArrayList<>();
    private final boolean hasCopy;

    private SharedParts(boolean hasCopy) {
        this.hasCopy = hasCopy;
    }

    /**
     * Searches both forms level by level, so the search ends at each shared object.
     *
     * @param formOfCopy null if there is no copy, and then each object but a container counts as shared
     */
    static List<Object> of(@Nullable Object form, @Nullable Object formOfCopy) {
        if (form == null || Layout.isLeaf(form)) {
            return List.of();
        }
        SharedParts search = new SharedParts(formOfCopy != null);
        List<Object> level = unseen(Collections.singletonList(form), search.ofValue);
        List<Object> levelOfCopy = unseen(Collections.singletonList(formOfCopy), search.ofCopy);
        while (!level.isEmpty()) {
            List<@Nullable Object> next = search.partsOfPrivate(level);
            levelOfCopy = unseen(search.partsOfCopy(levelOfCopy), search.ofCopy);
            level = unseen(next, search.ofValue);
        }
        return search.shared;
    }

    private static List<Object> unseen(List<@Nullable Object> parts, Set<Object> seen) {
        List<Object> added = new ArrayList<>();
        for (Object part : parts) {
            Object plain = Guard.plain(part);
            if (plain != null && !Layout.isLeaf(plain) && seen.add(plain)) {
                added.add(plain);
            }
        }
        return added;
    }

    private List<@Nullable Object> partsOfPrivate(List<Object> level) {
        List<@Nullable Object> next = new ArrayList<>();
        for (Object object : level) {
            boolean isShared = hasCopy ? ofCopy.contains(object) : !Layout.isContainer(object.getClass());
            if (isShared || !addParts(object, next)) {
                shared.add(object);
            }
        }
        return next;
    }

    private List<@Nullable Object> partsOfCopy(List<Object> level) {
        List<@Nullable Object> next = new ArrayList<>();
        for (Object object : level) {
            if (!ofValue.contains(object)) {
                var _ = addParts(object, next);
            }
        }
        return next;
    }

    /** Returns false for an object that the rollback must handle as a whole. */
    private static boolean addParts(Object object, List<@Nullable Object> parts) {
        if (object instanceof Facade || ConvertedValues.isConverted(object)) {
            return false;
        }
        try {
            List<@Nullable Object> found = Opaque.partsOf(object);
            if (found != null) {
                parts.addAll(found);
            }
            return found != null;
        } catch (Throwable unreadable) {
            Failures.requireCausedByValue(unreadable);
            return false;
        }
    }
}
