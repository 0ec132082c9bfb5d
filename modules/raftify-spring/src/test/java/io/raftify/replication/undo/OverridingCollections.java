package io.raftify.replication.undo;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Subclasses that change what is added to them. A rollback or a restore that called their overrides would change it again. */
@NullMarked
final class OverridingCollections {

    static final class NewestFirst<E> extends ArrayList<E> {
        private static final long serialVersionUID = 1;

        @Override
        public boolean add(E element) {
            add(0, element);
            return true;
        }
    }

    static final class MarkingSet extends LinkedHashSet<String> {
        private static final long serialVersionUID = 1;

        @Override
        public boolean add(String word) {
            return super.add(word + "+");
        }
    }

    static final class MarkingMap extends LinkedHashMap<String, String> {
        private static final long serialVersionUID = 1;

        @Override
        public @Nullable String put(String key, String word) {
            return super.put(key, word + "+");
        }
    }

    static final class MarkingTree extends TreeMap<String, String> {
        private static final long serialVersionUID = 1;

        @Override
        public @Nullable String put(String key, String word) {
            return super.put(key, word + "+");
        }
    }

    private OverridingCollections() {}
}
