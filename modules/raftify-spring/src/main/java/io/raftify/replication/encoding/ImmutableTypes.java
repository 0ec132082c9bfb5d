package io.raftify.replication.encoding;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.springframework.core.ResolvableType;

/**
 * Decides by type alone whether a value can never change, so that a reference to it is as good as a copy: a record is one, if all
 * its parts are. A list is not, whatever it holds: {@code List} does not say whether it can be changed. Nor is a record that may have
 * others of its type in it, since there may be any number of them.
 */
public final class ImmutableTypes {

    private ImmutableTypes() {}

    public static boolean contains(ResolvableType type) {
        return contains(type, new HashSet<>());
    }

    private static boolean contains(ResolvableType type, Set<String> within) {
        Class<?> raw = type.toClass();
        if (EncodableTypes.isScalar(raw)) {
            return true;
        }
        if (raw == Optional.class) {
            return contains(type.getGeneric(0), within);
        }
        if (SealedTypes.isSealed(raw)) {
            return SealedTypes.subtypesOf(type).stream()
                    .allMatch(subtype -> !subtype.isOpen() && contains(subtype.type(), within));
        }
        if (!raw.isRecord()) {
            return false;
        }
        if (!within.add(type.toString())) {
            return false;
        }
        boolean immutable = WrittenField.all(type).stream().allMatch(part -> contains(part.type(), within));
        within.remove(type.toString());
        return immutable;
    }
}
