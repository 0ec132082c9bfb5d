package io.raftify.replication.encoding.containers;

import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** The unmodifiable views of Java's sequenced collections. Each is stored as a plain view, so the declared type tells them apart. */
@NullMarked
final class SequencedViews {

    private SequencedViews() {}

    /** Whether a plain view of that type must be a sequenced one to have the declared type. */
    static boolean canStandFor(Class<?> plain, Class<?> declared) {
        return (plain == Map.class && declared == SequencedMap.class)
                || (plain == Set.class && (declared == SequencedSet.class || declared == SequencedCollection.class))
                || (plain == Collection.class && declared == SequencedCollection.class);
    }

    static Object of(Object filled) {
        return switch (filled) {
            case SequencedMap<?, ?> map -> Collections.unmodifiableSequencedMap(map);
            case SequencedSet<?> set -> Collections.unmodifiableSequencedSet(set);
            default -> Collections.unmodifiableSequencedCollection((SequencedCollection<?>) filled);
        };
    }
}
