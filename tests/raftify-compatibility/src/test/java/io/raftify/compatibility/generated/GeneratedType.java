package io.raftify.compatibility.generated;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A declared type and its values, as Java source.
 *
 * @param values expressions of any static type; the first one is an ordinary value
 * @param stableHash whether the values have the same hash codes in each class loader. Otherwise the order of a hash table with two of
 *     them would differ between the releases by chance
 */
record GeneratedType(String name, List<String> values, boolean stableHash) {

    private static final Map<String, String> BOXES = Map.of(
            "boolean",
            "Boolean",
            "byte",
            "Byte",
            "char",
            "Character",
            "short",
            "Short",
            "int",
            "Integer",
            "long",
            "Long",
            "float",
            "Float",
            "double",
            "Double");

    boolean isPrimitive() {
        return BOXES.containsKey(name);
    }

    /** The name as a type argument. */
    String boxed() {
        return BOXES.getOrDefault(name, name);
    }

    String erased() {
        return name.replaceAll("<.*>", "");
    }

    String ordinary() {
        return values.get(0);
    }

    GeneratedType withValues(List<String> further) {
        return new GeneratedType(
                name, Stream.concat(values.stream(), further.stream()).toList(), stableHash);
    }

    GeneratedType withNull() {
        return isPrimitive() ? this : withValues(List.of("null"));
    }
}
