package com.example.values;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.example.values.Observation.Aspect;
import com.example.values.Observation.Step;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** Puts each value of a case into each position. */
final class CaseRun {

    private static final int SNAPSHOT_HASH_BYTES = 32;

    private final Case tested;
    private final Journal journal;
    private final LoggedWarnings log;
    private final Path replayRecord;
    private final Class<?> heap;
    private final Class<?> rows;

    // The steps set these for the steps that follow.
    private Pair pair;
    private int value;
    private byte[] snapshot;

    CaseRun(Case tested, Journal journal, LoggedWarnings log, Path replayRecord) throws ClassNotFoundException {
        this.tested = tested;
        this.journal = journal;
        this.log = log;
        this.replayRecord = replayRecord;
        this.heap = Class.forName(tested.getClass().getName() + "$Heap");
        this.rows = Class.forName(tested.getClass().getName() + "$Rows");
    }

    void run() throws IOException {
        // A stored map accepts fewer types than the other positions.
        boolean stored = start(List.of(heap, rows));
        if (!stored && !start(List.of(heap))) {
            return;
        }
        try (Pair started = pair) {
            // The advice of the startup checks is free to change.
            log.writeTo(journal);
            for (value = 0; value < tested.size(); value++) {
                journal.beginValue(value);
                // A generated constructor can reject an edge value.
                if (journal.attempt(Step.CREATE, this::create)) {
                    if (proposesArguments()) {
                        useAsArgument();
                    }
                    journal.attempt(Step.RESULT, () -> callWithOffer(heap, "make"));
                    if (stored) {
                        useInRows();
                    }
                    useInHeap(stored);
                }
            }
            journal.beginValue(Observation.NO_VALUE);
            journal.attempt(Step.END, started::warnings);
            log.stopWriting();
        }
    }

    private boolean start(List<Class<?>> beans) {
        return journal.attempt(Step.START, () -> {
            pair = new Pair(tested, beans, journal, log, replayRecord);
            return beans.stream().map(Class::getSimpleName).toList().toString();
        });
    }

    private @Nullable Object create() {
        return tested.value(value);
    }

    private @Nullable Object given() {
        return journal.given(create());
    }

    /** Entries below level 4 are only replayed, so this version writes no argument in their form. */
    private boolean proposesArguments() {
        return tested.formatLevel() >= 4;
    }

    private void useAsArgument() {
        journal.attempt(Step.ARGUMENT, () -> call(heap, "take", given()));
        journal.attempt(Step.TWO_ARGUMENTS, () -> {
            Object shared = given();
            return call(heap, "takeBoth", shared, shared);
        });
        journal.attempt(Step.KEYED_CALL, () -> call(heap, "echo", "key-" + value, given()));
    }

    private void useInRows() {
        journal.attempt(Step.PUT, () -> callWithOffer(rows, "put"));
        observeRows();
        journal.attempt(Step.GET, () -> call(rows, "get"));
        journal.attempt(Step.QUERY_ROW, () -> call(rows, "read"));
        if (proposesArguments()) {
            journal.attempt(Step.SAVE, () -> call(rows, "save", given()));
            observeRows();
        }
    }

    private void observeRows() {
        pair.leader().tables().content().forEach(bytes -> journal.addBytes(Aspect.ROW, bytes));
    }

    private void useInHeap(boolean stored) {
        journal.attempt(Step.KEEP, () -> callWithOffer(heap, "keep"));
        journal.attempt(Step.QUERY_FIELD, () -> call(heap, "read"));
        journal.attempt(Step.DIGEST, pair::digests);
        if (journal.attempt(Step.SNAPSHOT, this::takeSnapshot) && journal.attempt(Step.RESTORE, this::restore)) {
            journal.attempt(Step.AFTER_RESTORE, () -> call(heap, "get"));
            if (stored) {
                journal.attempt(Step.AFTER_RESTORE, () -> call(rows, "get"));
            }
        }
        journal.attempt(Step.ROLLBACK, () -> call(heap, "clearAndFail"));
        journal.attempt(Step.ROLLBACK, () -> call(heap, "get"));
    }

    /** Returns the bytes without the random id in the name of a table, and without the hash that covers it. */
    private String takeSnapshot() throws IOException {
        snapshot = pair.leader().snapshot();
        return withoutConstructors(new String(snapshot, 0, snapshot.length - SNAPSHOT_HASH_BYTES, ISO_8859_1))
                .replaceAll("map\\.[0-9a-f]{16}\\.", "map.id.");
    }

    /** The last release ignores this note among the former names of the first field, and writes none. */
    private static String withoutConstructors(String image) {
        int note = image.indexOf("<constructors>") - Integer.BYTES;
        if (note < 0) {
            return image;
        }
        ByteBuffer bytes = ByteBuffer.wrap(image.getBytes(ISO_8859_1));
        bytes.position(3 * Integer.BYTES);
        while (bytes.get() != 'F') {
            skipText(bytes);
        }
        // The bean, the field and the type precede the number of names.
        for (int i = 0; i < 3; i++) {
            skipText(bytes);
        }
        bytes.putInt(bytes.position(), bytes.getInt(bytes.position()) - 1);
        String counted = new String(bytes.array(), ISO_8859_1);
        return counted.substring(0, note) + counted.substring(note + Integer.BYTES + bytes.getInt(note));
    }

    private static void skipText(ByteBuffer bytes) {
        int length = bytes.getInt();
        bytes.position(bytes.position() + length);
    }

    private String restore() throws IOException {
        pair.restore(snapshot);
        return pair.digests();
    }

    private @Nullable Object callWithOffer(Class<?> bean, String name) throws Exception {
        pair.offer(this::create);
        return call(bean, name);
    }

    private @Nullable Object call(Class<?> bean, String name, @Nullable Object... arguments) throws Exception {
        Method method = Stream.of(bean.getDeclaredMethods())
                .filter(each -> each.getName().equals(name))
                .findFirst()
                .orElseThrow();
        try {
            return method.invoke(pair.leader().bean(bean), arguments);
        } catch (InvocationTargetException thrown) {
            ReflectionUtils.rethrowException(thrown.getCause());
            throw thrown;
        }
    }
}
