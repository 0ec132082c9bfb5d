package io.raftify.replication.undo;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** One execution of a generated command: its random numbers, the values that it holds, and the trace of all that it observes. */
@NullMarked
final class Turn {

    /** What the commands of one world may depend on. */
    enum Mode {
        /** Nothing is rolled back, so even the layout of a collection must equal that in plain Java. */
        WITHOUT_ROLLBACKS,
        /** A command depends only on the content and the order. */
        WITH_ROLLBACKS,
        /** A command also stores only what a snapshot restores exactly. */
        WITH_SNAPSHOTS
    }

    private static final int MAX_DEPTH = 6;

    private final Random random;
    private final Mode mode;
    private final List<String> trace = new ArrayList<>();
    private final List<String> recklessTrace = new ArrayList<>();
    private final Map<Shape<?>, List<Object>> held = new HashMap<>();
    private final Set<Object> changed = Collections.newSetFromMap(new IdentityHashMap<>());
    private long nextId;
    private int depth;
    private boolean reckless;

    Turn(long seed, int number, Mode mode) {
        this.random = new Random(new Random(seed).nextLong() + 7919L * number * number);
        this.mode = mode;
        this.nextId = number * 100_000L;
    }

    int below(int bound) {
        return random.nextInt(bound);
    }

    boolean oneIn(int cases) {
        return below(cases) == 0;
    }

    <T> T pick(List<T> options) {
        return options.get(below(options.size()));
    }

    long nextId() {
        return nextId++;
    }

    /** The size of a new collection, which shrinks with the depth. */
    int size() {
        return below(Math.max(1, MAX_DEPTH - depth));
    }

    void repeat(int atMost, Runnable step) {
        for (int left = 1 + below(atMost); left > 0; left--) {
            step.run();
        }
    }

    /** From now on the command is certain to fail, so it may corrupt collections, and nothing that it observes is compared. */
    void becomeReckless() {
        reckless = true;
    }

    boolean isReckless() {
        return reckless;
    }

    /** Whether a step may depend on the capacity of a collection or the form of its tree. */
    boolean mayDependOnLayout() {
        return reckless || mode == Mode.WITHOUT_ROLLBACKS;
    }

    boolean needsSnapshots() {
        return mode == Mode.WITH_SNAPSHOTS;
    }

    /** A value that the command already holds, or a new one. */
    <T> T value(Shape<T> shape) {
        Optional<T> known = oneIn(2) ? held(shape) : Optional.empty();
        return known.orElseGet(() -> create(shape));
    }

    <T> T create(Shape<T> shape) {
        depth++;
        try {
            T value = shape.create(this);
            hold(shape, value);
            return value;
        } finally {
            depth--;
        }
    }

    @SuppressWarnings("unchecked")
    <T> Optional<T> held(Shape<T> shape) {
        List<Object> values = held.getOrDefault(shape, List.of());
        return values.isEmpty() ? Optional.empty() : Optional.of((T) pick(values));
    }

    private <T> void hold(Shape<T> shape, @Nullable T value) {
        if (value != null && shape.mayBeKept(this)) {
            held.computeIfAbsent(shape, any -> new ArrayList<>()).add(value);
        }
    }

    /** Observes a value that the command has got, keeps it, and works with it. */
    <T> void use(Shape<T> shape, @Nullable T value) {
        see(label(shape, value));
        hold(shape, value);
        if (value != null) {
            descend(() -> shape.use(this, value));
        }
    }

    /** Does nothing at the greatest depth, so that a cycle ends. */
    void descend(Runnable step) {
        if (depth < MAX_DEPTH) {
            depth++;
            try {
                step.run();
            } finally {
                depth--;
            }
        }
    }

    <T> String label(Shape<T> shape, @Nullable T value) {
        return value == null ? "null" : shape.label(value);
    }

    void see(@Nullable Object result) {
        (reckless ? recklessTrace : trace).add(" ".repeat(depth) + result);
    }

    void seeFailure(RuntimeException failure) {
        // The JIT compiler can replace an exception of the JVM by one without a message and a stack trace.
        boolean implicit = failure instanceof NullPointerException
                || failure instanceof ArrayIndexOutOfBoundsException
                || failure instanceof ClassCastException;
        boolean unknown = implicit && (needsSnapshots() || failure.getStackTrace().length == 0);
        see("threw " + failure.getClass().getSimpleName() + ": " + (unknown ? Lines.UNKNOWN : failure.getMessage()));
    }

    /** Notes that a rollback may replace this converted value. */
    <T> T change(T converted) {
        changed.add(converted);
        return converted;
    }

    boolean hasChanged(Object converted) {
        return changed.contains(converted);
    }

    List<String> trace() {
        return trace;
    }

    @Override
    public String toString() {
        return String.join("\n", trace) + (reckless ? "\nreckless:\n" + String.join("\n", recklessTrace) : "");
    }
}
