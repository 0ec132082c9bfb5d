package io.raftify.replication.state;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The serialized size of each bean's state. Sizes are noted while an image is written or restored, so asking for them costs
 * nothing. An object that several beans share counts for the first. Thread-safe.
 */
public final class StateSizes {

    /** By {@link StateField} or {@link StreamedPart}. */
    private final Map<Object, Long> noted = Collections.synchronizedMap(new IdentityHashMap<>());

    private final Map<String, Map<String, LongSupplier>> tracked = new ConcurrentHashMap<>();
    private final Supplier<List<BeanState>> beans;

    StateSizes(Supplier<List<BeanState>> beans) {
        this.beans = beans;
    }

    /** Adds a field that is stored outside the image. The supplier is called on any thread and must not block. */
    public void track(String bean, String field, LongSupplier bytes) {
        tracked.computeIfAbsent(bean, name -> new ConcurrentHashMap<>()).put(field, bytes);
    }

    void note(Object part, long bytes) {
        noted.put(part, bytes);
    }

    void note(List<StateField> fields, long[] bytes) {
        for (int i = 0; i < bytes.length; i++) {
            note(fields.get(i), bytes[i]);
        }
    }

    /** Notes the size of the content when it is written. */
    ImageFormat.Content measuring(StreamedPart part, ImageFormat.Content content) {
        return out -> {
            Counting counting = new Counting(out);
            content.writeTo(counting);
            note(part, counting.count);
        };
    }

    /** Bytes by bean name. */
    public Map<String, Long> byBean() {
        Map<String, Long> sizes = new TreeMap<>();
        for (BeanState bean : beans.get()) {
            StreamedPart streamed = bean.streamed();
            long bytes = streamed == null ? 0 : noted.getOrDefault(streamed, 0L);
            for (StateField field : bean.fields()) {
                bytes += noted.getOrDefault(field, 0L);
            }
            for (LongSupplier field :
                    tracked.getOrDefault(bean.name(), Map.of()).values()) {
                bytes += field.getAsLong();
            }
            sizes.put(bean.name(), bytes);
        }
        return sizes;
    }

    private static final class Counting extends FilterOutputStream {

        private long count;

        Counting(OutputStream out) {
            super(out);
        }

        @Override
        public void write(int value) throws IOException {
            out.write(value);
            count++;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            out.write(bytes, offset, length);
            count += length;
        }
    }
}
