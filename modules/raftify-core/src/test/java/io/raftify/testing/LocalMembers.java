package io.raftify.testing;

import io.raftify.member.FreePorts;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Starts, finds and stops Spring Boot members in the test's JVM, on loopback ports. A fixture supplies the application and its properties.
 * Different threads may start and stop different members.
 *
 * <p>This class needs only the JDK, because it also runs in the drills and with earlier releases.
 *
 * @param <C> Spring's application context, which this module cannot name
 */
@NullMarked
public final class LocalMembers<C extends Closeable> implements AutoCloseable {

    private final Map<String, Integer> ports = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<C>> contexts = Collections.synchronizedMap(new LinkedHashMap<>());

    /** Returns n1, n2 and so on. */
    public static List<String> ids(int count) {
        return IntStream.rangeClosed(1, count).mapToObj(number -> "n" + number).toList();
    }

    /** Runs an action for all members at once, because a starting member waits for the others. Returns when all have finished. */
    public static void together(Collection<String> ids, Consumer<String> action) {
        CompletableFuture.allOf(ids.stream()
                        .map(id -> CompletableFuture.runAsync(() -> action.accept(id), ownThread(id)))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    /** Gives a member this port instead of a free one. */
    public void usePort(String id, int port) {
        ports.put(id, port);
    }

    /** A member keeps its address across restarts. */
    public String address(String id) {
        return "127.0.0.1:" + port(id);
    }

    /** Returns the same free port for each call with this id. */
    public int port(String id) {
        return ports.computeIfAbsent(id, unused -> FreePorts.one());
    }

    /** Returns a member's command line: the options, followed by its id, its data directory and its peers. */
    public String[] arguments(String id, Path dataDir, Collection<String> peers, List<String> options) {
        List<String> arguments = new ArrayList<>(options);
        arguments.add("--raftify.node-id=" + id);
        arguments.add("--raftify.data-dir=" + dataDir);
        peers.forEach(peer -> arguments.add("--raftify.cluster.peers." + peer + "=" + address(peer)));
        return arguments.toArray(String[]::new);
    }

    /** Starts a member on the calling thread. */
    public C start(String id, Supplier<C> application) {
        C context = application.get();
        contexts.put(id, CompletableFuture.completedFuture(context));
        return context;
    }

    /** Starts a member on a new thread. A timeout on the returned future also bounds every later wait for this start. */
    public CompletableFuture<C> startInBackground(String id, Supplier<C> application) {
        CompletableFuture<C> started = CompletableFuture.supplyAsync(application, ownThread(id));
        contexts.put(id, started);
        return started;
    }

    /** Whether a member was started, in the background or not, and has not been stopped since. */
    public boolean contains(String id) {
        return contexts.containsKey(id);
    }

    /** Waits until the member has started. */
    public C context(String id) {
        return Objects.requireNonNull(contexts.get(id), () -> id + " is not running.")
                .join();
    }

    /** Stops a member gracefully, if it runs. It can be started again. */
    public void stop(String id) {
        CompletableFuture<C> started = contexts.remove(id);
        if (started != null) {
            closeContext(started.join());
        }
    }

    /** Stops the leader after the others, so that it does not wait for a successor. Skips members that failed to start. */
    public void stopLeaderLast(Predicate<C> leads) {
        List.copyOf(contexts.keySet()).stream()
                .filter(this::startSucceeds)
                .sorted(Comparator.comparing((String id) -> leads.test(context(id)))
                        .thenComparing(id -> id))
                .toList()
                .forEach(this::stop);
    }

    /** Stops the members in the reverse order of their starts, so that a client stops before the members that it calls. */
    public void stopNewestFirst() {
        List<String> ids = new ArrayList<>(contexts.keySet());
        Collections.reverse(ids);
        ids.forEach(this::stop);
    }

    /** Stops the members in the order of their starts, and then fails if a start in the background has failed. */
    @Override
    public void close() {
        CompletableFuture.allOf(List.copyOf(contexts.values()).stream()
                        .map(started -> started.thenAccept(LocalMembers::closeContext))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    private boolean startSucceeds(String id) {
        CompletableFuture<C> started = contexts.get(id);
        return started != null
                && started.handle((context, failure) -> failure == null).join();
    }

    private static void closeContext(Closeable context) {
        try {
            context.close();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** A thread of the common pool would lack the class loader of a packaged application. */
    private static Executor ownThread(String id) {
        return task -> new Thread(task, id).start();
    }
}
