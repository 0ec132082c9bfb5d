package io.raftify.replication.graph;

import io.raftify.replication.encoding.exact.ConstantTags;
import io.raftify.replication.encoding.exact.InexactValues;
import io.raftify.replication.encoding.exact.ValueChecks;
import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.Constants;
import io.raftify.replication.types.ValueType;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/**
 * The objects inside {@link Constants}. A restored constant brings its own, so every other reference to one must be restored as that
 * object too, or the digest would count it twice. Each has a CBOR tag for its path. Thread-safe.
 */
final class ConstantParts {

    /** Below the tags of constants. Releases that do not know them ignore them. */
    private static final int TAG_BIT = 1 << 29;

    /** The tag of the other objects of a class whose constant was copied, so that the reader of a later snapshot looks for copies too. */
    static final int POSSIBLE_COPY = TAG_BIT - 1;

    private final Set<Class<?>> copied = ConcurrentHashMap.newKeySet();

    private final Map<Class<?>, List<Object>> byClass = new ConcurrentHashMap<>();
    private final Map<Object, Integer> tags = Collections.synchronizedMap(new IdentityHashMap<>());

    /** The elements of a set share a path, because their order differs between members. */
    private final Map<Integer, List<Object>> byTag = new ConcurrentHashMap<>();

    void addAllOf(Class<?> type) {
        Constants.of(type)
                .all()
                .forEach(constant -> addFields(constant, type.getSimpleName() + Constants.tagOf(constant)));
    }

    private void addFields(Object owner, String path) {
        ClassModel.of(owner.getClass())
                .stateFields()
                .forEach(field ->
                        add(ReflectionUtils.getField(field, owner), path + "." + ClassModel.storedName(field)));
    }

    /** Ends, because a constant has no cycle. */
    private void add(@Nullable Object part, String path) {
        if (part instanceof Optional<?> optional) {
            add(optional.orElse(null), path);
        } else if (part instanceof Map<?, ?> map) {
            map.forEach((key, value) -> {
                add(key, path);
                add(value, path + "/" + (key != null && ValueType.isScalar(key.getClass()) ? key : ""));
            });
        } else if (part instanceof Collection<?> elements) {
            int index = 0;
            for (Object element : elements) {
                add(element, path + "/" + (part instanceof List<?> ? index++ : 0));
            }
        } else if (part != null && !ClassModel.isJdk(part.getClass()) && !ValueType.isScalar(part.getClass())) {
            int tag = TAG_BIT | (path.hashCode() & (TAG_BIT - 1));
            byTag.computeIfAbsent(tag, none -> new CopyOnWriteArrayList<>()).add(part);
            if (tags.putIfAbsent(part, tag) == null) {
                byClass.computeIfAbsent(part.getClass(), none -> new CopyOnWriteArrayList<>())
                        .add(part);
            }
            addFields(part, path);
        }
    }

    void noteCopy(Object copy) {
        copied.add(copy.getClass());
    }

    /** The tag of a constant, of a part of one or of a possible copy; 0 for any other object. */
    int tagOf(Object value) {
        int own = Constants.tagOf(value);
        int tag = own == 0 && byClass.containsKey(value.getClass()) ? tags.getOrDefault(value, 0) : own;
        return tag == 0 && copied.contains(value.getClass()) ? POSSIBLE_COPY : tag;
    }

    /** The constant or the unchanged part that a deserialized object stands for, or else the object. */
    Object resolve(int tag, Object read, InexactValues inexact) {
        if (tag < TAG_BIT || Constants.isTag(tag)) {
            return ConstantTags.resolve(tag, read);
        }
        // A rename changes the path, and then only the content identifies a part.
        List<Object> atPath = byTag.get(tag);
        List<Object> alike = (atPath != null ? atPath : byClass.getOrDefault(read.getClass(), List.of()))
                .stream()
                        .filter(part ->
                                part.getClass() == read.getClass() && ValueChecks.differenceBetween(part, read) == null)
                        .toList();
        if (atPath == null && alike.size() > 1) {
            inexact.add(
                    "A stored " + read.getClass().getName()
                            + " was part of a constant that has been renamed, and is now a copy, because several parts have its content. Mark the constant @Formerly with its old name, or let a command assign the part again.");
            return read;
        }
        return alike.isEmpty() ? read : alike.get(0);
    }
}
