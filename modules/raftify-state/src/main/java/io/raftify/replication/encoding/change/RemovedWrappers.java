package io.raftify.replication.encoding.change;

import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.encoding.format.Wrappers;
import io.raftify.replication.encoding.schema.WrittenForms;
import io.raftify.replication.types.ValueType;
import java.lang.invoke.MethodType;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.util.ClassUtils;

/**
 * The objects that {@link Rewrapping} has replaced by their only field. The map {@code {"cents": 7}} has the same bytes as a wrapper,
 * so the hash of the writer's {@linkplain WrittenForms form} has to tell them apart. This class puts the wrappers back into the reader's
 * form. If that gives the writer's hash, then the writer had a map only where the reader has one.
 *
 * <p>The data does not show all of the form, so several forms are tried. A wrong guess can only lead to a refusal.
 */
@NullMarked
final class RemovedWrappers {

    private static final int MAX_FORMS = 1_024;
    private static final List<Class<?>> MAPS =
            List.of(Map.class, HashMap.class, LinkedHashMap.class, SortedMap.class, NavigableMap.class, TreeMap.class);
    private static final List<String> WHOLE_NUMBERS = List.of("int", "long", "java.lang.Integer", "java.lang.Long");

    /** A type within a field, an argument or a result. */
    private record Place(String name, ValueType type) {}

    /** @param fields the name of the field in each of the nested wrappers, outermost first; empty for a value without one */
    private record Wrapper(List<String> fields, ValueType content) {}

    private final Map<Place, Wrapper> found = new LinkedHashMap<>();
    private final Map<Place, String> properties = new HashMap<>();

    /** Notes a stored value that is not null. Values without a wrapper count too, because they narrow the search. */
    void add(String place, ValueType type, List<String> fields) {
        found.merge(
                new Place(place, type),
                new Wrapper(fields, type),
                (known, next) -> next.fields.size() > known.fields.size() ? next : known);
    }

    /** Notes that the property of a Kotlin value class was stored under another name, which may also be the key of a map. */
    void addProperty(String place, ValueType valueClass, String name) {
        if (!Wrappers.isFieldName(name)) {
            throw losesKey(valueClass);
        }
        properties.put(new Place(place, valueClass), name);
    }

    /**
     * Does nothing if no object was replaced and no property has another name. Such a property needs no proof, because a release may
     * rename it and change something else too.
     *
     * @param written the hash of the writer's form; 0 if it is unknown
     * @param form describes the reader's types with an edit
     * @throws UnfitValueException unless the hash proves that all replaced objects were wrappers, or if it proves that a value class was a map
     */
    void requireIn(long written, Function<WrittenForms.Edit, String> form) {
        if (!properties.isEmpty()
                && MAPS.stream().anyMatch(map -> WrittenForms.hash(form.apply(withMaps(map))) == written)) {
            throw losesKey(properties.keySet().iterator().next().type);
        }
        List<Wrapper> removed = found.values().stream()
                .filter(wrapper -> !wrapper.fields.isEmpty())
                .distinct()
                .toList();
        if (removed.isEmpty()) {
            return;
        }
        for (int number = 0; written != 0 && number < MAX_FORMS; number++) {
            if (WrittenForms.hash(form.apply(new Guess(number, removed))) == written) {
                return;
            }
        }
        throw losesKey(removed.get(0).content);
    }

    /** Puts a map from text to its content in the place of each value class whose property has another name. */
    private WrittenForms.Edit withMaps(Class<?> map) {
        return (place, type, words) -> properties.containsKey(new Place(place, type))
                ? map.getName() + "<java.lang.String, "
                        + WrittenForms.words(ClassUtils.resolvePrimitiveIfNecessary(
                                type.content().raw())) + ">"
                : words;
    }

    private static UnfitValueException losesKey(ValueType type) {
        return new UnfitValueException("an object with one field cannot be read as " + type
                + ", because it may have been a map, which would lose its key");
    }

    /** One possible form of the writer. Each choice uses up one digit of its number. */
    private final class Guess implements WrittenForms.Edit {

        private final List<Wrapper> removed;
        private final Map<Wrapper, String> forms = new HashMap<>();
        private int digits;

        Guess(int number, List<Wrapper> removed) {
            this.digits = number;
            this.removed = removed;
        }

        @Override
        public String apply(String place, ValueType type, String words) {
            String property = properties.get(new Place(place, type));
            if (property != null) {
                return "{" + property + words.substring(words.indexOf(':'));
            }
            Wrapper wrapper = found.get(new Place(place, type));
            if (wrapper == null) {
                // A null or an empty list does not show whether it had one of the wrappers that were seen elsewhere.
                wrapper = choose(Stream.concat(
                                Stream.of(new Wrapper(List.of(), type)),
                                removed.stream().filter(each -> each.content.equals(type)))
                        .toList());
            }
            // A form refers to an enclosing class by its distance, so a wrapper would make it refer to another class.
            return wrapper.fields.isEmpty() || words.contains(WrittenForms.ITSELF)
                    ? words
                    : forms.computeIfAbsent(wrapper, each -> formOf(each, words));
        }

        /** The wrapper's field may have been an {@code int} where the reader has an {@code Integer} or a {@code long}. */
        private String formOf(Wrapper wrapper, String words) {
            Class<?> boxed = ClassUtils.resolvePrimitiveIfNecessary(wrapper.content.raw());
            List<String> contents = List.of(words);
            if (WHOLE_NUMBERS.contains(words)) {
                contents = WHOLE_NUMBERS;
            } else if (ClassUtils.isPrimitiveWrapper(boxed)) {
                contents = List.of(
                        MethodType.methodType(boxed).unwrap().returnType().getName(), boxed.getName());
            }
            String form = choose(contents);
            return "{" + String.join(": {", wrapper.fields) + ": " + form + "}".repeat(wrapper.fields.size());
        }

        private <T> T choose(List<T> options) {
            T chosen = options.get(digits % options.size());
            digits /= options.size();
            return chosen;
        }
    }
}
