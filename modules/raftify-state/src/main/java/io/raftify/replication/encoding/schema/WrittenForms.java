package io.raftify.replication.encoding.schema;

import io.raftify.replication.hash.Sha256;
import io.raftify.replication.types.TypeFold;
import io.raftify.replication.types.ValueType;
import io.raftify.replication.types.ValueType.Kind;
import io.raftify.replication.types.ValueType.Part;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The <em>form</em> of a type that is serialized as a tree: {@code java.util.List<{cents: long, id: java.lang.String}>}. It omits the
 * names of the application's classes and the order of their fields, which are not serialized. So versions with the same form read
 * each other's values. Entries, outcomes and announcements hold its hash. Thread-safe.
 */
public final class WrittenForms {

    public static final String ITSELF = "itself";

    private static final String CBOR = "cbor";

    /** A form repeats a class on every path to it. Beyond either bound, a digest replaces it. */
    private static final int MAX_REPETITIONS = 8_192;

    private static final int MAX_DEPTH = 64;
    private static final int MAX_SHOWN_LENGTH = 4_096;

    /** Precedes the hash of the whole text in a shortened one. No other text has it. */
    private static final String SHORTENED = "... //";

    private static final Dialect WITH_SUBTYPES = new Dialect(ValueType::parts, type -> true);

    /** Another codec has its own form of a sealed type, which stays as preview 3 compares it. */
    private static final Dialect WITHOUT_SUBTYPES =
            new Dialect(type -> type.isObject() ? type.parts() : type.declaredFields(), type -> false);

    /** The entries of another codec name the subtypes of a sealed type, but not those of an open one. */
    private static final Dialect WITH_PERMITTED_SUBTYPES =
            new Dialect(ValueType::declaredParts, type -> type.raw().isSealed());

    /** Replaces the words for a type. Its place is the position of the argument, or the nearest {@linkplain #placeOf field}. */
    public interface Edit {
        String apply(String place, ValueType type, String words);
    }

    private final Map<Type, Long> byType = new ConcurrentHashMap<>();
    private final Map<Type, Long> ofOtherCodecs = new ConcurrentHashMap<>();

    /** The hash of a result's form; never 0. */
    public long of(Type type) {
        return of(type, CBOR);
    }

    /** As {@link #of(Type)}, for what a codec wrote. */
    public long of(Type type, String codec) {
        return (codec.equals(CBOR) ? byType : ofOtherCodecs)
                .computeIfAbsent(type, each -> dialectOf(codec).hashes.apply(ValueType.of(each)));
    }

    public static String words(Type type) {
        return WITH_SUBTYPES.words(ValueType.of(type));
    }

    /** The form of a result or an argument, with an edit of each type in it. */
    public static String words(ValueType type, String place, Edit edit) {
        return WITH_SUBTYPES.words(type, place, edit);
    }

    public static String placeOf(ValueType owner, String field) {
        return owner + "." + field;
    }

    /** The arguments of a command, in order. A long text is shortened, and keeps its {@link #hash}. */
    public static String ofArguments(List<Type> arguments) {
        return ofArguments(arguments, CBOR);
    }

    public static String ofArguments(List<Type> arguments, String codec) {
        return ofArguments(arguments, dialectOf(codec));
    }

    /** The hash of the arguments' form, as an entry of this codec holds it. */
    public static long ofEntry(List<Type> arguments, String codec) {
        return hash(ofArguments(arguments, codec.equals(CBOR) ? WITH_SUBTYPES : WITH_PERMITTED_SUBTYPES));
    }

    private static String ofArguments(List<Type> arguments, Dialect dialect) {
        String words =
                arguments.stream().map(ValueType::of).map(dialect::words).collect(Collectors.joining(", ", "(", ")"));
        return words.length() <= MAX_SHOWN_LENGTH
                ? words
                : words.substring(0, MAX_SHOWN_LENGTH) + SHORTENED + hash(words);
    }

    public static long hash(String words) {
        if (words.startsWith(SHORTENED, MAX_SHOWN_LENGTH)) {
            return Long.parseLong(words.substring(MAX_SHOWN_LENGTH + SHORTENED.length()));
        }
        long hash = ByteBuffer.wrap(Sha256.begin().digest(words.getBytes(StandardCharsets.UTF_8)))
                .getLong();
        return hash == 0 ? 1 : hash;
    }

    private static Dialect dialectOf(String codec) {
        return codec.equals(CBOR) ? WITH_SUBTYPES : WITHOUT_SUBTYPES;
    }

    private static final class Dialect {

        private final Function<ValueType, List<Part>> namedParts;
        private final Predicate<ValueType> hasSubtypes;
        private final TypeFold<List<Part>> parts = TypeFold.cached(this::findParts);
        private final TypeFold<String> labels = TypeFold.cached(this::findLabel);
        private final TypeFold<Long> hashes = TypeFold.cached(type -> hash(words(type)));
        private final TypeFold<Boolean> tooLong =
                TypeFold.cached(type -> remaining(type, new ArrayList<>(), MAX_REPETITIONS) < 0);
        private final TypeDigest digest = new TypeDigest(labels::apply, parts::apply);

        Dialect(Function<ValueType, List<Part>> namedParts, Predicate<ValueType> hasSubtypes) {
            this.namedParts = namedParts;
            this.hasSubtypes = hasSubtypes;
        }

        String words(ValueType type) {
            return words(type, "", null);
        }

        String words(ValueType type, String place, @Nullable Edit edit) {
            if (tooLong.apply(type)) {
                return "a model with the digest " + digest.of(type);
            }
            StringBuilder words = new StringBuilder();
            append(type, words, new ArrayList<>(), place, edit);
            return words.toString();
        }

        private static boolean hasNamedParts(ValueType type) {
            return type.isObject() || type.kind() == Kind.SEALED;
        }

        private List<Part> findParts(ValueType type) {
            if (!hasNamedParts(type)) {
                return type.arguments().stream()
                        .map(argument -> new Part("", argument, null))
                        .toList();
            }
            Map<String, Part> byName = new TreeMap<>();
            namedParts.apply(type).stream()
                    .filter(part -> !part.isTransient())
                    .forEach(part -> byName.putIfAbsent(part.name(), part));
            return List.copyOf(byName.values());
        }

        private String findLabel(ValueType type) {
            return switch (type.kind()) {
                case ARRAY -> "[]";
                case ENUM -> "one of " + type.constants().stream().sorted().toList();
                case SEALED -> hasSubtypes.test(type) ? "one of " : "";
                case RECORD, CLASS, CONVERTED -> "";
                case SCALAR, OPTIONAL, HOLDER, COLLECTION, MAP, OPAQUE ->
                    type.raw().getName();
            };
        }

        /** What is left of the budget after the classes that {@link #append} would write; negative if it does not suffice. */
        private int remaining(ValueType type, List<ValueType> around, int budget) {
            boolean named = hasNamedParts(type);
            if (budget < 0 || type.kind() == Kind.SCALAR || (named && around.contains(type))) {
                return budget;
            }
            if (named) {
                around.add(type);
            }
            int left = around.size() > MAX_DEPTH ? -1 : budget - (named ? 1 : 0);
            for (Part part : parts.apply(type)) {
                left = remaining(part.type(), around, left);
            }
            if (named) {
                around.remove(around.size() - 1);
            }
            return left;
        }

        /** A class within itself is named by its distance among the classes around it. */
        private void append(
                ValueType type, StringBuilder words, List<String> around, String place, @Nullable Edit edit) {
            int start = words.length();
            boolean named = hasNamedParts(type);
            int known = named ? around.lastIndexOf(type.toString()) : -1;
            if (known >= 0) {
                words.append(ITSELF).append(around.size() - known);
            } else if (named) {
                around.add(type.toString());
                appendParts(type, words.append(labels.apply(type)).append('{'), around, place, edit)
                        .append('}');
                around.remove(around.size() - 1);
            } else if (type.kind() == Kind.ARRAY) {
                appendParts(type, words, around, place, edit).append("[]");
            } else if (type.arguments().isEmpty()) {
                words.append(labels.apply(type));
            } else {
                appendParts(type, words.append(labels.apply(type)).append('<'), around, place, edit)
                        .append('>');
            }
            if (edit != null) {
                words.replace(start, words.length(), edit.apply(place, type, words.substring(start)));
            }
        }

        private StringBuilder appendParts(
                ValueType type, StringBuilder words, List<String> around, String place, @Nullable Edit edit) {
            String separator = "";
            for (Part part : parts.apply(type)) {
                // The keys of a map have another place than its values.
                boolean ownPlace = hasNamedParts(type) || (type.kind() == Kind.MAP && separator.isEmpty());
                append(
                        part.type(),
                        words.append(separator).append(part.name()).append(hasNamedParts(type) ? ": " : ""),
                        around,
                        edit != null && ownPlace ? placeOf(type, part.name()) : place,
                        edit);
                separator = ", ";
            }
            return words;
        }
    }
}
