package io.raftify.replication.encoding.schema;

import io.raftify.replication.types.SealedTypes;
import io.raftify.replication.types.TypeFold;
import io.raftify.replication.types.ValueType;
import io.raftify.replication.types.ValueType.Kind;
import io.raftify.replication.types.ValueType.Part;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.springframework.core.ResolvableType;

/**
 * The two descriptions of a type in the state. Both are stored and compared between members.
 *
 * <p>The <em>schema</em> names the classes, with their fields where each first occurs:
 * {@code java.util.Map<java.lang.String, shop.Order{id: java.lang.String, cents: long}>}. The subtypes of sealed types follow at the
 * end. The <em>layout</em> has only what the digest of a value depends on.
 */
public final class StateSchema {

    private static final int MAX_SHOWN_LENGTH = 200;
    private static final Pattern WHOLE_NUMBER = Pattern.compile("\\((int|long|java\\.lang\\.(Integer|Long))\\)");

    private static final TypeDigest SCHEMAS =
            new TypeDigest(type -> type.raw().getName() + type.constants(), ValueType::parts);
    private static final TypeDigest LAYOUTS = new TypeDigest(StateSchema::layoutLabel, ValueType::parts);
    private static final TypeDigest LOOSE_LAYOUTS =
            new TypeDigest(type -> loosen("(" + layoutLabel(type) + ")"), ValueType::parts);

    private static final TypeFold<Boolean> INCOMPLETE = TypeFold.any(
            type -> isOwnContainer(type)
                    ? type.declaredFields().stream().map(Part::type).toList()
                    : type.partTypes(),
            type -> (isOwnContainer(type) ? type.declaredFields() : type.parts())
                    .stream().anyMatch(Part::isTransient));

    private StateSchema() {}

    /** The schema. A {@linkplain ValueType#isLarge large} type has a digest in place of the fields, which {@link #classesOf} lists. */
    public static String of(ResolvableType declared) {
        ValueType type = ValueType.of(declared);
        if (!type.isLarge()) {
            return withAllFields(type);
        }
        StringBuilder words = new StringBuilder();
        append(type, words, unused -> false);
        return words + ";" + digest(type);
    }

    /** Changes with any class, field or enum constant within the type. */
    public static String digest(ValueType type) {
        return SCHEMAS.of(type);
    }

    /** The schema whatever its size, for a type of bounded depth. */
    public static String withAllFields(ValueType type) {
        StringBuilder words = new StringBuilder();
        Set<String> seen = new HashSet<>();
        Predicate<ValueType> first = each -> seen.add(each.toString());
        append(type, words, first);
        SealedTypes.within(type, false).forEach(each -> appendSubtypes(each, words, first));
        return words.toString();
    }

    /** One line for each class within the large ones of these types, with its own fields only. */
    public static String classesOf(List<ValueType> roots) {
        StringBuilder words = new StringBuilder();
        ValueType.reach(roots.stream().filter(ValueType::isLarge).toList(), ValueType::treeTypes)
                .filter(type -> type.isObject() || type.kind() == Kind.SEALED)
                .forEach(type -> {
                    append(type, words, new HashSet<>(Set.of(type))::remove);
                    if (type.kind() == Kind.SEALED) {
                        appendSubtypes(type, words, unused -> false);
                    }
                    words.append('\n');
                });
        return words.toString();
    }

    /** A schema for messages. A long one loses the fields of its classes, its subtypes and long lists of constants. */
    public static String brief(String schema) {
        if (schema.length() <= MAX_SHOWN_LENGTH) {
            return schema;
        }
        StringBuilder brief = new StringBuilder();
        int depth = 0;
        for (int i = 0; i < schema.length() && schema.charAt(i) != ';'; i++) {
            char next = schema.charAt(i);
            depth += next == '{' ? 1 : 0;
            if (depth == 0) {
                brief.append(next);
            }
            depth -= next == '}' ? 1 : 0;
        }
        return brief.toString().replaceAll("\\[[^\\]]{60,}]", "");
    }

    /** Whether two schemas differ at most in the names of records, classes and enums. */
    public static boolean haveSameComponents(String one, String other) {
        String name = "[^ <,{\\[]+(?=[{\\[][^\\]])";
        return one.replaceAll(name, "").equals(other.replaceAll(name, ""));
    }

    /** Whether the schema names every type within this one. It omits transient fields, although state includes them. */
    public static boolean isComplete(ResolvableType type) {
        return !INCOMPLETE.apply(ValueType.of(type));
    }

    /** The schema without the names of the application's classes and of enum constants. */
    public static String layout(ResolvableType declared) {
        ValueType type = ValueType.of(declared);
        if (type.isLarge()) {
            return LAYOUTS.of(type);
        }
        StringBuilder words = new StringBuilder();
        appendLayout(type, words, new HashSet<>());
        return words.toString();
    }

    /** The layout without the difference between {@code int} and {@code long}, which the heap's digests do not have. */
    public static String looseLayout(ResolvableType declared) {
        ValueType type = ValueType.of(declared);
        return type.isLarge() ? LOOSE_LAYOUTS.of(type) : loosen(layout(declared));
    }

    private static String loosen(String layout) {
        return WHOLE_NUMBER.matcher(layout).replaceAll("(long)");
    }

    private static String layoutLabel(ValueType type) {
        return switch (type.kind()) {
            case ARRAY -> "";
            case ENUM -> "enum";
            case SEALED -> "sealed";
            case RECORD -> "record";
            case CLASS, CONVERTED -> "class";
            case SCALAR, OPTIONAL, HOLDER, COLLECTION, MAP, OPAQUE -> type.raw().getName();
        };
    }

    private static void appendLayout(ValueType type, StringBuilder words, Set<String> seen) {
        words.append('(');
        if (!type.isObject() && type.kind() != Kind.SEALED) {
            words.append(layoutLabel(type));
            type.arguments().forEach(argument -> appendLayout(argument, words, seen));
        } else if (seen.add(type.toString())) {
            words.append(layoutLabel(type));
            type.parts()
                    .forEach(part -> appendLayout(part.type(), words.append(' ').append(part.name()), seen));
        }
        words.append(')');
    }

    private static boolean isOwnContainer(ValueType type) {
        return (type.kind() == Kind.MAP || type.kind() == Kind.COLLECTION)
                && !type.raw().getName().startsWith("java.");
    }

    private static void append(ValueType type, StringBuilder words, Predicate<ValueType> withFields) {
        if (type.kind() == Kind.ARRAY) {
            append(type.content(), words, withFields);
            words.append("[]");
            return;
        }
        words.append(type.raw().getName()).append(type.kind() == Kind.ENUM ? type.constants() : "");
        String separator = "<";
        for (ValueType argument : type.arguments()) {
            append(argument, words.append(separator), withFields);
            separator = ", ";
        }
        words.append(type.arguments().isEmpty() ? "" : ">");
        if ((type.isObject() || type.kind() == Kind.SEALED || isOwnContainer(type)) && withFields.test(type)) {
            words.append('{');
            separator = "";
            for (Part field : type.isObject() ? type.parts() : type.declaredFields()) {
                if (!field.isTransient()) {
                    append(
                            field.type(),
                            words.append(separator).append(field.name()).append(": "),
                            withFields);
                    separator = ", ";
                }
            }
            words.append('}');
        }
    }

    private static void appendSubtypes(ValueType sealed, StringBuilder words, Predicate<ValueType> withFields) {
        String separator = "; " + sealed + " permits ";
        for (Part subtype : sealed.parts()) {
            append(
                    subtype.type(),
                    words.append(separator).append('"').append(subtype.name()).append("\" "),
                    withFields);
            separator = " | ";
        }
    }
}
