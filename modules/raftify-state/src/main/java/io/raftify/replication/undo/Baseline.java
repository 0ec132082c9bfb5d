package io.raftify.replication.undo;

import io.raftify.replication.undo.Layout.Form;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Remembers the values of objects, and of all that they lead to without passing a facade. It changes none of them. */
final class Baseline {

    private final SavedState saved;
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>(8));
    private final Deque<Object> pending = new ArrayDeque<>();
    private final List<BooleanSupplier> checks = new ArrayList<>();
    private long elements;

    /** Reading a view of a facade hands out its elements, which adds them. */
    private boolean following;

    Baseline(SavedState saved) {
        this.saved = saved;
    }

    /** The value is remembered by the next {@link #follow}. */
    void add(@Nullable Object value) {
        Object unwatched = value == null || Layout.isFrozen(value) ? null : saved.unwatched(value);
        if (unwatched != null && seen.add(unwatched)) {
            pending.add(unwatched);
        }
    }

    void follow() {
        if (following) {
            return;
        }
        following = true;
        try {
            while (!pending.isEmpty()) {
                visit(pending.remove());
            }
        } finally {
            following = false;
        }
    }

    private void visit(Object object) {
        Layout layout = Layout.of(object.getClass());
        if (layout.form == Form.CONVERTED) {
            Opaque converted = Opaque.ofConverted(object);
            checks.add(() -> !converted.hasChanged());
            add(converted.storedForm());
            return;
        }
        addFields(object, layout);
        valuesOf(layout.followed, object).forEach(this::add);
        if (hasContent(layout)) {
            Stream.of(addContent(object)).forEach(this::add);
        }
        if (layout.cachesObjects) {
            addCachedState(object, layout);
        }
    }

    private static boolean hasContent(Layout layout) {
        return layout.form == Form.CONTAINER || layout.form == Form.COLLECTION;
    }

    /** A cache may change, but it can lead to objects of the state that the command has got earlier. */
    private void addCachedState(Object owner, Layout layout) {
        Set<Object> caches = Collections.newSetFromMap(new IdentityHashMap<>());
        List<@Nullable Object> parts = new ArrayList<>(valuesOf(layout.derived, owner));
        for (int i = 0; i < parts.size(); i++) {
            Object part = parts.get(i);
            if (part == null || Layout.isLeaf(part)) {
                continue;
            }
            if (saved.isKnown(part)) {
                add(part);
            } else if (caches.add(part)) {
                Layout cache = Layout.of(part.getClass());
                parts.addAll(
                        hasContent(cache)
                                ? Arrays.asList(new SavedContainer(part).parts())
                                : valuesOf(cache.followed, part));
            }
        }
    }

    private static List<@Nullable Object> valuesOf(Field[] fields, Object owner) {
        return Stream.of(fields)
                .<@Nullable Object>map(field -> Layout.read(field, owner))
                .toList();
    }

    /** Remembers the fields of the object, without following them. */
    void addFields(Object owner, Layout layout) {
        for (Field field : layout.primitives) {
            long value = Primitives.read(field, owner);
            checks.add(() -> Primitives.read(field, owner) == value);
        }
        for (Field field : layout.references) {
            Object value = Layout.read(field, owner);
            checks.add(() -> SameValues.areSame(value, Layout.read(field, owner)));
        }
    }

    /** Remembers the parts of the container, without following them. Returns those parts. */
    @Nullable Object[] addContent(Object container) {
        try {
            SavedContainer content = new SavedContainer(container);
            checks.add(() -> SameValues.isUnchanged(content));
            elements += content.size();
            return content.parts();
        } catch (Throwable unreadable) {
            // The command cannot read it either.
            Failures.requireCausedByValue(unreadable);
            return new Object[0];
        }
    }

    /** The number of remembered fields and elements. */
    long size() {
        return checks.size() + elements;
    }

    /** A check can add further ones, because it may read a view of a facade. */
    boolean isUnchanged() {
        return List.copyOf(checks).stream().allMatch(Baseline::passes);
    }

    /** A comparison can run the application's code. If that fails, the object counts as changed. */
    static boolean passes(BooleanSupplier check) {
        try {
            return check.getAsBoolean();
        } catch (Throwable failure) {
            Failures.requireShared(failure);
            return false;
        }
    }
}
