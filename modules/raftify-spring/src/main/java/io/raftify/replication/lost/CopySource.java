package io.raftify.replication.lost;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A method that returns or receives copies, and the places that call it. Thread-safe. */
public final class CopySource {

    private static final int MAX_PLACES = 500;

    /** Only a stack walk shows that a place is no longer watched. This limit bounds the lasting cost of those walks. */
    private static final int MAX_UNWATCHED_CALLS_PER_SECOND = 1000;

    private final String bean;
    private final String method;
    private final boolean asynchronous;
    private final Set<String> ignored;
    private final WatchedCopies copies;
    private final Map<List<Object>, Place> places = new ConcurrentHashMap<>();
    private final AtomicInteger unwatchedCalls = new AtomicInteger();
    private volatile long second;

    CopySource(String bean, String method, boolean asynchronous, Set<String> ignored, WatchedCopies copies) {
        this.bean = bean;
        this.method = method;
        this.asynchronous = asynchronous;
        this.ignored = ignored;
        this.copies = copies;
    }

    /** Identifies the caller. It must be called on the caller's thread, inside the proxy. */
    public Receiver receiver() {
        Origin origin = currentOrigin();
        return origin == null ? Receiver.UNWATCHED : new Receiver(copy -> Attempts.run(() -> copies.add(copy, origin)));
    }

    /** Returns null if the calling place is not watched. */
    @Nullable Origin currentOrigin() {
        long now = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime());
        if (now != second) {
            second = now;
            unwatchedCalls.set(0);
        }
        if (unwatchedCalls.get() >= MAX_UNWATCHED_CALLS_PER_SECOND) {
            return null;
        }
        Place place = Attempts.get(this::currentPlace).orElse(null);
        if (place == null || !place.isWatched()) {
            unwatchedCalls.incrementAndGet();
            return null;
        }
        return new Origin(bean, place, Thread.currentThread(), asynchronous);
    }

    private @Nullable Place currentPlace() {
        Callers callers = Callers.current();
        if (callers.frames().isEmpty()) {
            return null;
        }
        return places.size() < MAX_PLACES
                ? places.computeIfAbsent(callers.key(), key -> new Place(method, callers, callers.areListedIn(ignored)))
                : places.get(callers.key());
    }

    List<String> endTest() {
        unwatchedCalls.set(0);
        return places.values().stream()
                .flatMap(place -> place.endTest().stream())
                .toList();
    }
}
