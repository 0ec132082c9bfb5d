package io.raftify.replication.encoding;

import io.raftify.replication.types.SerializedNames;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.springframework.core.ResolvableType;

/**
 * A type in words, with the fields of every class in it where it is first named:
 * {@code java.util.Map<java.lang.String, shop.Order{id: java.lang.String, cents: long}>}. Two types of the same words are
 * written alike. The subtypes of each sealed type follow at the end. Stands in snapshots, to say what changed since.
 */
public final class StateSchema {

    private StateSchema() {}

    public static String of(ResolvableType type) {
        StringBuilder words = new StringBuilder();
        Set<String> seen = new HashSet<>();
        append(type, words, seen);
        for (ResolvableType sealed : SealedTypes.within(type, false)) {
            String separator = "; " + sealed + " permits ";
            for (SealedTypes.Subtype subtype : SealedTypes.subtypesOf(sealed)) {
                words.append(separator).append('"').append(subtype.tag()).append("\" ");
                append(subtype.type(), words, seen);
                separator = " | ";
            }
        }
        return words.toString();
    }

    /** Whether two schemas differ at most in the names of records, classes and enums. */
    public static boolean haveSameComponents(String one, String other) {
        String name = "[^ <,{\\[]+(?=[{\\[][^\\]])";
        return one.replaceAll(name, "").equals(other.replaceAll(name, ""));
    }

    /** Whether the schema names every type within this one. It omits transient fields, although state includes them. */
    public static boolean isComplete(ResolvableType type) {
        return isComplete(type, new HashSet<>());
    }

    private static boolean isComplete(ResolvableType type, Set<String> seen) {
        Class<?> raw = type.toClass();
        if (raw.isArray()) {
            return isComplete(type.getComponentType(), seen);
        }
        if (EncodableTypes.isScalar(raw) || raw.getName().startsWith("java.")) {
            return Arrays.stream(type.getGenerics()).allMatch(generic -> isComplete(generic, seen));
        }
        if (SealedTypes.isSealed(raw)) {
            return !seen.add(type.toString()) || SealedTypes.typesOf(type).allMatch(each -> isComplete(each, seen));
        }
        return !seen.add(type.toString())
                || WrittenField.all(type).stream()
                        .allMatch(field ->
                                !Modifier.isTransient(field.field().getModifiers()) && isComplete(field.type(), seen));
    }

    /** The schema without what no digest depends on: the names of the application's classes, and unused enum constants. */
    public static String layout(ResolvableType type) {
        StringBuilder words = new StringBuilder();
        appendLayout(type, words, new HashSet<>());
        return words.toString();
    }

    /** The layout without the difference between {@code int} and {@code long}, which the heap's digests do not have. */
    public static String looseLayout(ResolvableType type) {
        return layout(type).replaceAll("\\((int|long|java\\.lang\\.(Integer|Long))\\)", "(long)");
    }

    private static void appendLayout(ResolvableType type, StringBuilder words, Set<String> seen) {
        Class<?> raw = type.toClass();
        words.append('(');
        if (raw.isArray()) {
            appendLayout(type.getComponentType(), words, seen);
        } else if (raw.isEnum()) {
            words.append("enum");
        } else if (EncodableTypes.isScalar(raw)
                || raw.getName().startsWith("java.")
                || Map.class.isAssignableFrom(raw)
                || Collection.class.isAssignableFrom(raw)) {
            words.append(raw.getName());
            Arrays.stream(type.getGenerics()).forEach(generic -> appendLayout(generic, words, seen));
        } else if (SealedTypes.isSealed(raw)) {
            if (seen.add(type.toString())) {
                words.append("sealed");
                SealedTypes.subtypesOf(type)
                        .forEach(subtype ->
                                appendLayout(subtype.type(), words.append(' ').append(subtype.tag()), seen));
            }
        } else if (seen.add(type.toString())) {
            words.append(raw.isRecord() ? "record" : "class");
            WrittenField.all(type)
                    .forEach(field ->
                            appendLayout(field.type(), words.append(' ').append(field.name()), seen));
        }
        words.append(')');
    }

    private static void append(ResolvableType type, StringBuilder words, Set<String> seen) {
        Class<?> raw = type.toClass();
        if (raw.isArray()) {
            append(type.getComponentType(), words, seen);
            words.append("[]");
            return;
        }
        words.append(raw.getName());
        if (raw.isEnum()) {
            words.append(Arrays.stream(raw.getEnumConstants())
                    .map(constant -> SerializedNames.of((Enum<?>) constant))
                    .toList());
        }
        ResolvableType[] generics = type.getGenerics();
        for (int i = 0; i < generics.length; i++) {
            words.append(i == 0 ? "<" : ", ");
            append(generics[i], words, seen);
        }
        words.append(generics.length > 0 ? ">" : "");
        if (!EncodableTypes.isScalar(raw) && !raw.getName().startsWith("java.") && seen.add(type.toString())) {
            appendFields(type, words, seen);
        }
    }

    private static void appendFields(ResolvableType type, StringBuilder words, Set<String> seen) {
        String separator = "{";
        for (WrittenField field : WrittenField.of(type)) {
            words.append(separator).append(field.name()).append(": ");
            append(field.type(), words, seen);
            separator = ", ";
        }
        words.append(separator.equals("{") ? "{}" : "}");
    }
}
