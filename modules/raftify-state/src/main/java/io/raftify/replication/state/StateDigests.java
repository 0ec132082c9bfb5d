package io.raftify.replication.state;

import io.raftify.replication.graph.StateGraphs;
import io.raftify.replication.hash.HashedOutput;
import io.raftify.replication.stored.StoredField;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hashes the state of all beans, field by field, so that members can be compared at equal indexes and the field that differs
 * be named.
 *
 * <p>Of the beans alone: the library's own state follows from the log, but for messages of exceptions, which need not be the
 * same in every Java version.
 */
public final class StateDigests {

    private static final Logger log = LoggerFactory.getLogger(StateDigests.class);

    /** In the place of a digest. */
    private static final byte[] UNHASHED = "cannot be hashed".getBytes(StandardCharsets.US_ASCII);

    private static final long TIMERS_LAYOUT = 1;

    private final ApplicationState state;
    private final AtomicLong captureNanos = new AtomicLong();

    private volatile long hashedBytes;
    private volatile boolean ignoresSharing;

    /** What was reported. */
    private final Set<Object> unhashed = ConcurrentHashMap.newKeySet();

    /** The parts whose latest digest failed. */
    private final Set<String> failing = new ConcurrentSkipListSet<>();

    public StateDigests(ApplicationState state) {
        this.state = state;
    }

    /** Whether one shared object gets the same digest as several copies of it. */
    public boolean ignoresSharing() {
        return ignoresSharing;
    }

    /** Applies to later captures. */
    public void ignoreSharing(boolean ignores) {
        ignoresSharing = ignores;
    }

    /**
     * The state as it was at one moment.
     *
     * @param size how much it was, the same on every member whose state is the same
     */
    public record Captured(long size, Supplier<Map<String, byte[]>> hashing) {

        /** By {@code bean.field} 128 bits, and by {@code bean} for what a bean writes itself. May be asked for once, on any thread. */
        public Map<String, byte[]> digests() {
            return hashing.get();
        }
    }

    /**
     * Captures what there is now, to be called while no command runs. What cannot be hashed gets a digest that says so: a command
     * that was acknowledged put it there, which is no reason to stop applying, here or anywhere.
     */
    public Captured capture() {
        long start = System.nanoTime();
        Map<String, Supplier<byte[]>> parts = new LinkedHashMap<>();
        boolean withoutSharing = ignoresSharing;
        List<StateGraphs.Captured> graphs = new ArrayList<>();
        for (BeanState bean : state.beans()) {
            for (StateField field : bean.fields()) {
                String name = bean.name() + "." + field.name();
                StoredField stored = field.stored();
                if (stored != null) {
                    byte[] digest = stored.digest();
                    parts.put(name, () -> digest);
                    continue;
                }
                try {
                    StateGraphs.Captured captured = field.captureForDigest();
                    graphs.add(captured);
                    parts.put(name, () -> captured.digest(withoutSharing));
                } catch (UnwritableStateException unwritable) {
                    parts.put(name, () -> {
                        throw unwritable;
                    });
                }
            }
            StreamedPart streamed = bean.streamed();
            if (streamed != null) {
                addStreamed(bean, streamed, parts);
            }
        }
        captureNanos.addAndGet(System.nanoTime() - start);
        long size = graphs.stream().mapToLong(StateGraphs.Captured::size).sum();
        return new Captured(size, () -> {
            Map<String, byte[]> digests = hashed(parts);
            hashedBytes =
                    graphs.stream().mapToLong(StateGraphs.Captured::hashedBytes).sum();
            return digests;
        });
    }

    /** The number of bytes of heap state that the latest digests have hashed. Callable from any thread. */
    public long hashedBytes() {
        return hashedBytes;
    }

    /** The total time of all captures. Callable from any thread. */
    public long captureNanos() {
        return captureNanos.get();
    }

    /** Null unless the latest digest of some part failed. Callable from any thread. */
    public @Nullable String warning() {
        return failing.isEmpty()
                ? null
                : "Members are not compared in " + failing
                        + ", because no digest can be computed. Fix the cause that the log names.";
    }

    /** The names of the fields whose digests are those of their initial values. Callable from any thread. */
    public Set<String> withInitialValues(Map<String, byte[]> digests) {
        return state.fields().stream()
                .filter(field -> field.isDigestOfInitialValue(digests.getOrDefault(field.qualifiedName(), UNHASHED)))
                .map(StateField::qualifiedName)
                .collect(Collectors.toSet());
    }

    /** Describes every part that may have a digest. */
    public List<FieldForm> forms() {
        List<FieldForm> forms = new ArrayList<>();
        for (BeanState bean : state.beans()) {
            bean.fields().forEach(field -> forms.add(field.form()));
            if (bean.streamed() != null) {
                List<String> formerly = bean.storedName().equals(bean.name()) ? List.of() : List.of(bean.storedName());
                forms.add(new FieldForm(bean.name(), formerly, FieldForm.STREAMED, 0));
            }
        }
        return forms;
    }

    /**
     * As {@link #forms()}, with layouts that are equal in more versions. The others remain, because release 6886a1ca announces and
     * records them.
     */
    public List<FieldForm> looseForms() {
        List<FieldForm> forms = new ArrayList<>();
        for (BeanState bean : state.beans()) {
            bean.fields().forEach(field -> forms.add(field.looseForm()));
            if (bean.streamed() != null && bean.streamed().isBounded()) {
                // The timer table's digest is the library's own.
                forms.add(new FieldForm(bean.name(), List.of(), TIMERS_LAYOUT, 0));
            }
        }
        return forms;
    }

    /** The first 64 bits of a digest; 0 if the part has none. */
    public static long shortened(byte @Nullable [] digest) {
        return digest == null || digest.length < Long.BYTES || Arrays.equals(digest, UNHASHED)
                ? 0
                : ByteBuffer.wrap(digest).getLong();
    }

    private static void addStreamed(BeanState bean, StreamedPart streamed, Map<String, Supplier<byte[]>> parts) {
        try {
            byte[] made = streamed.digest();
            if (made != null) {
                parts.put(bean.name(), () -> HashedOutput.hashOf(made));
            }
        } catch (RuntimeException ofTheBean) {
            parts.put(bean.name(), () -> {
                throw new IllegalStateException("StreamedState.digest() of bean " + bean.name() + " failed", ofTheBean);
            });
        }
    }

    private Map<String, byte[]> hashed(Map<String, Supplier<byte[]>> parts) {
        Map<String, byte[]> digests = new LinkedHashMap<>();
        parts.forEach((name, hash) -> {
            byte[] digest = UNHASHED;
            try {
                digest = hash.get();
                failing.remove(name);
            } catch (RuntimeException failure) {
                failing.add(name);
                if (unhashed.add(name)) {
                    log.error(
                            "{}. Members cannot be compared in this until it is mended.",
                            failure.getMessage(),
                            failure);
                }
            }
            digests.put(name, digest);
        });
        return digests;
    }
}
