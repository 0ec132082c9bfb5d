package io.raftify.replication.encoding.containers;

import io.raftify.replication.encoding.UnfitValueException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;

/**
 * The classes of {@code java.util.concurrent.atomic} that hold one value. A field of such a class may be final: what is
 * written, restored and put back is the value inside, never the holder, which others may have a hold of.
 */
public enum AtomicHolder {
    LONG(AtomicLong.class, Long.class, AtomicLong::new, AtomicLong::get, AtomicLong::set),
    INTEGER(AtomicInteger.class, Integer.class, AtomicInteger::new, AtomicInteger::get, AtomicInteger::set),
    BOOLEAN(AtomicBoolean.class, Boolean.class, AtomicBoolean::new, AtomicBoolean::get, AtomicBoolean::set),
    ADDER(LongAdder.class, Long.class, LongAdder::new, LongAdder::sum, (adder, value) -> {
        adder.reset();
        adder.add(value);
    }),
    @SuppressWarnings({"unchecked", "rawtypes"})
    REFERENCE(AtomicReference.class, null, AtomicReference::new, AtomicReference::get, AtomicReference::set);

    private final Class<?> type;
    private final @Nullable Class<?> content;
    private final Supplier<?> creation;
    private final Function<Object, @Nullable Object> reading;
    private final BiConsumer<Object, @Nullable Object> writing;

    /** @param content null if it may be anything, also nothing */
    @SuppressWarnings("unchecked")
    <H, V> AtomicHolder(
            Class<H> type,
            @Nullable Class<V> content,
            Supplier<H> creation,
            Function<H, @Nullable V> reading,
            BiConsumer<H, V> writing) {
        this.type = type;
        this.content = content;
        this.creation = creation;
        this.reading = (Function<Object, @Nullable Object>) reading;
        this.writing = (BiConsumer<Object, @Nullable Object>) writing;
    }

    /** The one whose class the field declares; null if it declares no holder. */
    public static @Nullable AtomicHolder of(Class<?> declared) {
        for (AtomicHolder each : values()) {
            if (each.type == declared) {
                return each;
            }
        }
        return null;
    }

    /** The type of the value inside a field of that type. */
    public ResolvableType contentType(ResolvableType declared) {
        return content != null ? ResolvableType.forClass(content) : declared.getGeneric(0);
    }

    public Object create() {
        return creation.get();
    }

    public @Nullable Object get(Object holder) {
        return reading.apply(holder);
    }

    public void put(Object holder, @Nullable Object value) {
        if (value == null && content != null) {
            throw new UnfitValueException("nothing was written where a " + content.getSimpleName() + " belongs");
        }
        writing.accept(holder, value);
    }
}
