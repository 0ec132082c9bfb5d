package io.raftify.replication.encoding.format;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The property names of the latest object at each depth, in their order. The next object usually repeats them, and then needs neither
 * new strings nor a search for duplicates. Otherwise that search is linear, so this suits only small values.
 */
@NullMarked
final class NameSequences {

    private final List<List<String>> byDepth = new ArrayList<>();

    /** The latest name at this place, if it is ASCII and has these bytes. */
    @Nullable String find(int depth, int index, byte[] bytes, int start, int length) {
        List<String> names = at(depth);
        if (index >= names.size() || names.get(index).length() != length) {
            return null;
        }
        String name = names.get(index);
        for (int i = 0; i < length; i++) {
            if (name.charAt(i) != bytes[start + i]) {
                return null;
            }
        }
        return name;
    }

    /** Called for each name of an object in turn. Returns false if the object already has the name. */
    boolean add(int depth, int index, String name) {
        List<String> names = at(depth);
        if (index < names.size() && names.get(index).equals(name)) {
            return true;
        }
        while (names.size() > index) {
            names.remove(names.size() - 1);
        }
        return !names.contains(name) && names.add(name);
    }

    private List<String> at(int depth) {
        while (byDepth.size() <= depth) {
            byDepth.add(new ArrayList<>());
        }
        return byDepth.get(depth);
    }
}
