package io.raftify.replication.encoding.schema;

import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.kotlin.KotlinTypes;
import io.raftify.replication.types.kotlin.KotlinSchema;
import io.raftify.replication.types.kotlin.KotlinSchema.Change;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ObjectUtils;

/**
 * While it is open, rejects the values that this thread deserializes and that a changed {@link KotlinSchema} would reinterpret.
 *
 * @since 0.1.0
 */
@NullMarked
public final class KotlinChanges implements AutoCloseable {

    private static final String DURATION = "kotlin.time.Duration";
    private static final ThreadLocal<List<Change>> CURRENT = ThreadLocal.withInitial(List::of);

    private final List<Change> outer = CURRENT.get();

    private KotlinChanges() {}

    public static KotlinChanges open(List<Change> changes) {
        KotlinChanges scope = new KotlinChanges();
        CURRENT.set(changes);
        return scope;
    }

    @Override
    public void close() {
        CURRENT.set(outer);
    }

    /** The changes that are being checked. */
    public static List<Change> current() {
        return CURRENT.get();
    }

    /**
     * Checks the stored value of a field, or of the root with this label.
     *
     * @throws UnfitValueException if it would mean something else
     */
    public static void check(Object owner, @Nullable Object value) {
        check(owner, "", value);
    }

    /** Checks one key ({@code k}) or element ({@code e}) of a root. */
    public static void check(Object owner, String path, @Nullable Object value) {
        for (Change change : CURRENT.get()) {
            if (change.owner().equals(owner) && change.path().startsWith(path)) {
                descend(change, path.length(), value);
            }
        }
    }

    private static void descend(Change change, int depth, @Nullable Object value) {
        if (value instanceof Optional<?> optional) {
            optional.ifPresent(content -> descend(change, depth, content));
        } else if (value instanceof AtomicReference<?> reference) {
            Optional.ofNullable(reference.get()).ifPresent(content -> descend(change, depth, content));
        } else if (value != null && KotlinTypes.isValueClass(value.getClass())) {
            descend(change, depth, KotlinTypes.unbox(value));
        } else if (depth < change.path().length()) {
            partsOf(value, change.path().charAt(depth) == 'k').forEach(part -> descend(change, depth + 1, part));
        } else if (change.was().equals(KotlinSchema.NULLABLE)) {
            if (value == null) {
                throw new UnfitValueException(
                        label(change)
                                + " holds null, which its type no longer allows; keep it nullable until a command has removed the null");
            }
        } else if (value != null && !isEqual(change, value)) {
            throw new UnfitValueException(label(change) + " was stored as " + name(change.was())
                    + " and would be another value as " + name(change.now())
                    + "; keep its type, and add a property or a command version for the new one");
        }
    }

    private static Collection<?> partsOf(@Nullable Object container, boolean keys) {
        if (container instanceof Map<?, ?> map) {
            return keys ? map.keySet() : map.values();
        }
        if (container instanceof Collection<?> elements) {
            return elements;
        }
        return ObjectUtils.isArray(container) ? Arrays.asList(ObjectUtils.toObjectArray(container)) : List.of();
    }

    /** Signed and unsigned numbers agree unless the sign bit is set. */
    private static boolean isEqual(Change change, Object value) {
        return !change.was().equals(KotlinSchema.WRAPPER)
                && !change.was().equals(DURATION)
                && !change.now().equals(DURATION)
                && !value.toString().startsWith("-");
    }

    private static String label(Change change) {
        return change.owner() instanceof Field field
                ? field.getDeclaringClass().getSimpleName() + "." + field.getName()
                : change.owner().toString();
    }

    private static String name(String meaning) {
        return meaning.equals(KotlinSchema.PLAIN) ? "a plain value" : meaning;
    }
}
