package io.raftify.chaos.process;

import io.raftify.chaos.history.Action;
import io.raftify.chaos.process.Wire.Answer;
import io.raftify.chaos.process.Wire.Gauges;
import io.raftify.chaos.process.Wire.Request;
import io.raftify.chaos.round.Reply;
import io.raftify.chaos.round.Subject;
import io.raftify.chaos.round.WatchedCall;
import io.raftify.node.NodeStatus;
import io.raftify.node.RaftException;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeListener;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.Banner;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Import;

/**
 * One member in a process of its own, as an application has it: its arguments are Spring Boot's. It takes calls as soon as there is
 * anybody to take them, and does not wait for its member to be ready, as a web server would.
 */
@SpringBootConfiguration(proxyBeanMethods = false)
@EnableAutoConfiguration
@Import(SharedObjects.class)
public final class MemberMain implements SmartLifecycle {

    /** Of the Unix socket at which the rig finds this member. */
    static final String SOCKET = "chaos.socket";

    private static final Duration MAINTENANCE = Duration.ofSeconds(4);

    private final RaftNode node;
    private final SharedObjects objects;
    private final KeyedChanges changes;
    private final RigSocket socket;
    private final AtomicReference<@Nullable String> indexOffence = new AtomicReference<>();
    private final Set<Long> led = new ConcurrentSkipListSet<>();
    // What is asked of the member itself must not wait behind what is asked of its node.
    private final ExecutorService looks = Executors.newSingleThreadExecutor();
    private volatile boolean running;

    MemberMain(RaftNode node, SharedObjects objects, @Value("${" + SOCKET + "}") Path socket) {
        this.node = node;
        this.objects = objects;
        this.changes = new KeyedChanges(objects);
        this.socket = new RigSocket(socket);
        String name = node.status().nodeId();
        node.addListener(new RaftNodeListener() {
            @Override
            public void leaderChanged(long term, @Nullable String leaderId) {
                if (name.equals(leaderId)) {
                    led.add(term);
                }
            }
        });
    }

    public static void main(String[] args) {
        try {
            new SpringApplicationBuilder(MemberMain.class)
                    .web(WebApplicationType.NONE)
                    .bannerMode(Banner.Mode.OFF)
                    .run(args);
        } catch (RuntimeException isInTheLog) {
            // Whatever still runs: the rig starts it again only once it has ended.
            System.exit(1);
        }
    }

    /** Before the member, whose own start waits until it is ready. */
    @Override
    public int getPhase() {
        return Integer.MIN_VALUE;
    }

    @Override
    public void start() {
        socket.listen(this::handle);
        running = true;
    }

    /** Only the end of the process ends it. */
    @Override
    public void stop() {}

    @Override
    public boolean isRunning() {
        return running;
    }

    /** Compacts the cluster again and again for some seconds, beside snapshot queries. Faults may make either fail. */
    private CompletableFuture<Boolean> maintain() {
        long end = System.nanoTime() + MAINTENANCE.toNanos();
        new Thread(
                        () -> {
                            while (System.nanoTime() - end < 0) {
                                CompletableFuture<?> compaction = node.compact(MAINTENANCE);
                                do {
                                    checkIndex();
                                } while (!compaction.isDone());
                            }
                        },
                        "chaos-maintenance")
                .start();
        return CompletableFuture.completedFuture(true);
    }

    private void checkIndex() {
        try {
            indexOffence.compareAndSet(null, objects.indexOffence());
        } catch (RaftException unavailable) {
            // As when the member installs a snapshot.
        }
    }

    private Subject.Applied applied() {
        Subject.Applied applied = objects.applied();
        indexOffence.compareAndSet(null, objects.indexOffence());
        return indexOffence.get() == null
                ? applied
                : new Subject.Applied(applied.ids(), applied.twice(), indexOffence.get());
    }

    private void handle(Request request, SocketChannel channel) {
        long number = request.number();
        switch (request.kind()) {
            case CALL -> socket.answer(number, call(request, Objects.requireNonNull(request.action())), channel);
            case RESET -> socket.answer(number, whetherDone(objects.reset(request.id(), null)), channel);
            case SNAPSHOT -> socket.answer(number, whetherDone(node.snapshot()), channel);
            case MAINTAIN -> socket.answer(number, whetherDone(maintain()), channel);
            case RECOVER -> socket.answer(number, whetherDone(node.recover()), channel);
            case CHANGE ->
                socket.answer(
                        number,
                        whetherDone(node.change(
                                Objects.requireNonNull(request.change()), Duration.ofMillis(request.deadlineMillis()))),
                        channel);
            default -> looks.execute(() -> RigSocket.send(channel, look(request)));
        }
    }

    private static CompletableFuture<Reply> whetherDone(CompletableFuture<?> asked) {
        return asked.handle((done, failure) ->
                failure == null ? Reply.returned("ok") : Reply.notApplied(String.valueOf(failure.getMessage())));
    }

    private CompletableFuture<Reply> call(Request request, Action action) {
        Duration deadline = Duration.ofMillis(request.deadlineMillis());
        return WatchedCall.begin(node.status().nodeId(), action, deadline, () -> changes.call(request.id(), action));
    }

    private Answer look(Request request) {
        long number = request.number();
        return switch (request.kind()) {
            case LOOK -> {
                NodeStatus status = node.status();
                yield new Answer(
                        number,
                        null,
                        null,
                        null,
                        new Subject.Sight(
                                status.leading(),
                                status.term(),
                                status.appliedIndex(),
                                status.caughtUp(),
                                status.failure()),
                        Set.copyOf(led),
                        null,
                        null,
                        null,
                        null);
            }
            case DIGESTS -> new Answer(number, null, null, null, null, null, objects.digests(), null, null, null);
            case APPLIED -> new Answer(number, null, null, null, null, null, null, applied(), null, null);
            default -> new Answer(number, null, null, null, null, null, null, null, gauges(), null);
        };
    }

    private static Gauges gauges() {
        System.gc();
        String[] files = new File("/proc/self/fd").list();
        return new Gauges(
                ManagementFactory.getThreadMXBean().getThreadCount(),
                files == null ? -1 : files.length,
                ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
    }
}
