package io.raftify.replication.undo;

import io.raftify.replication.types.ClassModel;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The objects that the running command can hold, by their identity and in the order of their arrival, with the old values of their fields.
 * The arrays serve one command after another, because a scan of many entities would spend most of its time growing them.
 *
 * <p>A stack overflow in any method leaves the table as it was.
 */
@SuppressWarnings("ReferenceEquality")
final class KnownObjects {

    private static final int INITIAL_CAPACITY = 64;

    /** Larger arrays are released after their command. */
    private static final int KEPT_CAPACITY = 1 << 18;

    private @Nullable Object[] objects = new Object[INITIAL_CAPACITY];

    /** The {@link Layout} by which an object was saved, the {@link Changes} of a collection, or null for a new object. */
    private @Nullable Object[] notes = new Object[INITIAL_CAPACITY];

    private int[] hashes = new int[INITIAL_CAPACITY];

    /** Each place holds an index plus one, or 0 if it is free. It holds no references, which cost a collector much more. */
    private int[] table = new int[2 * INITIAL_CAPACITY];

    private int size;

    /** The fields of all saved objects, one object after another. */
    private long[] primitives = new long[INITIAL_CAPACITY];

    private @Nullable Object[] references = new Object[INITIAL_CAPACITY];
    private int primitiveCount;
    private int referenceCount;

    int size() {
        return size;
    }

    Object objectAt(int index) {
        return Objects.requireNonNull(objects[index]);
    }

    @Nullable Object noteAt(int index) {
        return notes[index];
    }

    /** Negative if the object is unknown. */
    int indexOf(Object object) {
        int hash = System.identityHashCode(object);
        int mask = table.length - 1;
        int place = hash & mask;
        while (table[place] != 0 && (hashes[table[place] - 1] != hash || objects[table[place] - 1] != object)) {
            place = (place + 1) & mask;
        }
        return table[place] - 1;
    }

    /** Adds an unknown object, and saves its fields. */
    void save(Object object, Layout layout) {
        if (primitiveCount + layout.primitives.length > primitives.length) {
            primitives = Arrays.copyOf(primitives, 2 * (primitiveCount + layout.primitives.length));
        }
        if (referenceCount + layout.references.length > references.length) {
            references = Arrays.copyOf(references, 2 * (referenceCount + layout.references.length));
        }
        int nextPrimitive = primitiveCount;
        for (Field field : layout.primitives) {
            primitives[nextPrimitive++] = Primitives.read(field, object);
        }
        int nextReference = referenceCount;
        for (Field field : layout.references) {
            references[nextReference++] = Layout.read(field, object);
        }
        add(object, layout);
        primitiveCount = nextPrimitive;
        referenceCount = nextReference;
    }

    /** Adds an unknown object. */
    void add(Object object, @Nullable Object note) {
        if (size == objects.length) {
            grow();
        }
        int hash = System.identityHashCode(object);
        table[placeOf(table, hash, 0)] = size + 1;
        objects[size] = object;
        notes[size] = note;
        hashes[size] = hash;
        size++;
    }

    private static int placeOf(int[] table, int hash, int content) {
        int mask = table.length - 1;
        int place = hash & mask;
        while (table[place] != content) {
            place = (place + 1) & mask;
        }
        return place;
    }

    private void grow() {
        int capacity = 2 * size;
        int[] largerTable = new int[2 * capacity];
        for (int i = 0; i < size; i++) {
            largerTable[placeOf(largerTable, hashes[i], 0)] = i + 1;
        }
        notes = Arrays.copyOf(notes, capacity);
        hashes = Arrays.copyOf(hashes, capacity);
        // Last, because its length says whether the table has grown.
        objects = Arrays.copyOf(objects, capacity);
        table = largerTable;
    }

    /** Gives the fields of each saved object their old values, and empties its caches. */
    void restoreFields() {
        int nextPrimitive = 0;
        int nextReference = 0;
        for (int i = 0; i < size; i++) {
            if (!(notes[i] instanceof Layout layout)) {
                continue;
            }
            Object object = objectAt(i);
            layout.resetDerived(object);
            for (Field field : layout.primitives) {
                long old = primitives[nextPrimitive++];
                if (Primitives.read(field, object) != old) {
                    Primitives.write(field, object, old);
                }
            }
            for (Field field : layout.references) {
                Object old = references[nextReference++];
                if (Layout.read(field, object) != old) {
                    ClassModel.setField(field, object, old);
                }
            }
        }
    }

    void resetDerivedFields() {
        for (int i = 0; i < size; i++) {
            if (notes[i] instanceof Layout layout) {
                layout.resetDerived(objectAt(i));
            }
        }
    }

    /** Forgets all objects. Returns the table for the next command. */
    KnownObjects cleared() {
        if (objects.length > KEPT_CAPACITY) {
            return new KnownObjects();
        }
        if (size > table.length / 16) {
            Arrays.fill(table, 0);
        } else {
            for (int i = 0; i < size; i++) {
                table[placeOf(table, hashes[i], i + 1)] = 0;
            }
        }
        Arrays.fill(objects, 0, size, null);
        Arrays.fill(notes, 0, size, null);
        Arrays.fill(references, 0, referenceCount, null);
        size = 0;
        primitiveCount = 0;
        referenceCount = 0;
        return this;
    }
}
