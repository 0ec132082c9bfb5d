package io.raftify.replication.undo;

import io.raftify.replication.types.ClassModel;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Remembers all that an object leads to, and tells later whether any of it has changed. It only reads, and it cannot restore anything.
 *
 * <p>It skips a transient field that is null, because libraries cache their views in such fields.
 */
final class Imprint {

    private final List<BooleanSupplier> checks = new ArrayList<>();
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Deque<Object> pending = new ArrayDeque<>();

    Imprint(Object root) {
        add(root);
        while (!pending.isEmpty()) {
            try {
                visit(pending.remove());
            } catch (Throwable unreadable) {
                Failures.requireCausedByValue(unreadable);
            }
        }
        seen.clear();
    }

    boolean isUnchanged() {
        try {
            return checks.stream().allMatch(BooleanSupplier::getAsBoolean);
        } catch (Throwable unreadable) {
            Failures.requireShared(unreadable);
            return false;
        }
    }

    /** A bean's own collection is no part of another object. */
    private void add(@Nullable Object part) {
        Object plain = Guard.plain(part);
        if (plain != null && !(plain instanceof Facade) && !Layout.isLeaf(plain) && seen.add(plain)) {
            pending.add(plain);
        }
    }

    private void visit(Object object) {
        Class<?> type = object.getClass();
        for (Field field : ClassModel.of(type).stateFields()) {
            if (!ClassModel.isJdk(field.getDeclaringClass()) && field.trySetAccessible()) {
                visit(field, object);
            }
        }
        boolean converted = Layout.of(type).form == Layout.Form.CONVERTED;
        if (converted ? Layout.extendsCollectionOfJdk(type) : hasContent(type)) {
            SavedContainer saved = new SavedContainer(object);
            checks.add(() -> SameValues.isUnchanged(saved));
            Arrays.asList(saved.parts()).forEach(this::add);
        } else if (ClassModel.isJdk(type)) {
            String text = object.toString();
            checks.add(() -> text.equals(object.toString()));
        }
    }

    private static boolean hasContent(Class<?> type) {
        Layout.Form form = Layout.of(type).form;
        boolean byFields = Layout.isContainer(type) && !ClassModel.isJdk(type) && !Layout.extendsCollectionOfJdk(type);
        return (form == Layout.Form.CONTAINER || form == Layout.Form.COLLECTION) && !byFields;
    }

    private void visit(Field field, Object owner) {
        Object value = Layout.read(field, owner);
        if (value != null || !Modifier.isTransient(field.getModifiers())) {
            checks.add(() -> SameValues.areSame(value, Layout.read(field, owner)));
            add(value);
        }
    }
}
