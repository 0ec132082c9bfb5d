package io.raftify.replication.encoding.format;

import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Finds the duplicate names in the objects that one parser has open. Jackson's own detector creates a hash set for each object. */
@NullMarked
final class SeenNames {

    private @Nullable OfObject[] byDepth = new OfObject[4];

    /** Called for each name of an object in turn, from index 0. Returns false if the object already has the name. */
    boolean add(int depth, int index, String name) {
        if (depth >= byDepth.length) {
            byDepth = Arrays.copyOf(byDepth, 2 * depth);
        }
        OfObject names = byDepth[depth];
        if (names == null) {
            names = new OfObject();
            byDepth[depth] = names;
        }
        return names.add(index, name);
    }

    private static final class OfObject {

        /** Bounds the linear search. */
        private static final int MAX_LISTED = 32;

        private String[] listed = new String[8];

        /** Has the bit of each listed name's hash, so that most names need no search. */
        private long hashBits;

        /** All names of an object that has more than {@link #MAX_LISTED}. */
        private @Nullable Set<String> many;

        boolean add(int index, String name) {
            if (index == 0) {
                hashBits = 0;
                many = null;
            }
            if (index >= MAX_LISTED) {
                if (many == null) {
                    many = new HashSet<>(Arrays.asList(listed));
                }
                return many.add(name);
            }
            long bit = 1L << name.hashCode();
            boolean isNew = (hashBits & bit) == 0 || !isListed(name, index);
            if (index >= listed.length) {
                listed = Arrays.copyOf(listed, MAX_LISTED);
            }
            listed[index] = name;
            hashBits |= bit;
            return isNew;
        }

        private boolean isListed(String name, int count) {
            for (int i = 0; i < count; i++) {
                if (name.equals(listed[i])) {
                    return true;
                }
            }
            return false;
        }
    }
}
