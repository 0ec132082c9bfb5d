package io.raftify.replication.isolation;

import io.raftify.replication.encoding.containers.AtomicHolder;
import io.raftify.replication.encoding.exact.ConvertedValues;
import java.lang.reflect.Array;
import java.util.AbstractMap.SimpleEntry;
import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.BitSet;
import java.util.Calendar;
import java.util.Date;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An array, or an object of the JDK that is not a collection, such as an {@code Optional}, a map entry or a future. */
final class WrapperNode extends Node {

    private static final Class<?> IMMUTABLE_ENTRY = Map.entry(0, 0).getClass();

    private final Declared type;
    private final @Nullable Object target;
    private final Function<@Nullable Object[], Object> builder;

    /** @param target the object that the builder fills; null if it creates one */
    private WrapperNode(
            Object original,
            Declared type,
            boolean mutable,
            @Nullable Object[] parts,
            @Nullable Object target,
            Function<@Nullable Object[], Object> builder) {
        super(original, mutable, parts);
        this.type = type;
        this.target = target;
        this.builder = builder;
    }

    static Node ofArray(Object array, Declared type, StateTypes state) {
        int length = Array.getLength(array);
        Object target = Array.newInstance(array.getClass().getComponentType(), length);
        @Nullable Object[] elements = array instanceof Object[] all && !type.hasImmutableElements() ? all : NO_PARTS;
        return new WrapperNode(array, type, state.includes(array.getClass()), elements, target, parts -> {
            System.arraycopy(parts.length == length && length > 0 ? parts : array, 0, target, 0, length);
            return target;
        });
    }

    /** Nothing is known of such a class, so it counts as mutable. */
    static Node ofConverted(Object value, StateTypes state) {
        Class<?> type = Objects.requireNonNull(ConvertedValues.convertedClassOf(value));
        return new WrapperNode(
                value,
                Declared.UNKNOWN,
                state.includes(value.getClass()),
                new Object[] {ConvertedValues.toStoredExactly(type, value)},
                null,
                parts -> ConvertedValues.fromStored(type, parts[0]));
    }

    /** Returns null for any other class of the JDK. */
    @SuppressWarnings("FutureReturnValueIgnored") // The completed future is the copy.
    static @Nullable Node of(Object value, Declared type, StateTypes state) {
        if (value instanceof Optional<?> optional) {
            return wrap(value, type, optional.orElse(null), Optional::ofNullable);
        }
        if (value instanceof Map.Entry<?, ?> entry) {
            boolean immutable = entry instanceof SimpleImmutableEntry || entry.getClass() == IMMUTABLE_ENTRY;
            return new WrapperNode(
                    value,
                    type,
                    !immutable && type.mayBeState(),
                    new Object[] {entry.getKey(), entry.getValue()},
                    null,
                    parts -> immutable
                            ? new SimpleImmutableEntry<>(parts[0], parts[1])
                            : new SimpleEntry<>(parts[0], parts[1]));
        }
        if (value instanceof CompletionStage<?> stage) {
            CompletableFuture<?> future = stage.toCompletableFuture();
            return future.isDone() && !future.isCompletedExceptionally()
                    ? wrap(value, type, future.join(), CompletableFuture::completedFuture)
                    : null;
        }
        boolean mutable = state.includes(value.getClass());
        AtomicHolder holder = AtomicHolder.of(value.getClass());
        if (holder != null) {
            Object target = holder.create();
            return new WrapperNode(value, type, mutable, new Object[] {holder.get(value)}, target, parts -> {
                holder.put(target, parts[0]);
                return target;
            });
        }
        Object clone = mutable ? cloneOf(value) : null;
        return clone != null ? new WrapperNode(value, type, true, NO_PARTS, clone, parts -> clone) : null;
    }

    private static Node wrap(
            Object value, Declared type, @Nullable Object content, Function<@Nullable Object, Object> wrapper) {
        return new WrapperNode(value, type, false, new Object[] {content}, null, parts -> wrapper.apply(parts[0]));
    }

    /** Only a {@code StreamedState} can hold these. */
    @SuppressWarnings({"JavaUtilDate", "UnnecessaryStringBuilder"})
    private static @Nullable Object cloneOf(Object value) {
        if (value instanceof Date date) {
            return date.clone();
        }
        if (value instanceof Calendar calendar) {
            return calendar.clone();
        }
        if (value instanceof BitSet bits) {
            return bits.clone();
        }
        return value instanceof StringBuilder text ? new StringBuilder(text) : null;
    }

    @Override
    Declared typeOf(int part) {
        return type.element(part);
    }

    @Override
    @Nullable Object allocate() {
        return target;
    }

    @Override
    Object build(@Nullable Object[] copiedParts, boolean replaced) {
        return builder.apply(copiedParts);
    }
}
