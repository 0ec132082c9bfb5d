package io.raftify.replication.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.client.wire.Changes;
import io.raftify.client.wire.WatchRequest;
import io.raftify.replication.Resync;
import io.raftify.replication.deploy.Exposures;
import io.raftify.replication.deploy.RunningCommand;
import io.raftify.replication.isolation.StateExits;
import io.raftify.replication.model.StateGate;
import io.raftify.replication.scan.ResolvedNode;
import io.raftify.testing.Processes;
import java.lang.ref.Reference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;

/** Each case queues 9,000 events in a JVM whose heap has 96 MB. A large event has a document of 100 KB. */
@NullMarked
@Tag("extended")
class EventBacklogTests {

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** The JVM clears a soft reference that is unused between two collections, as it can after a long idle time. */
    private static final String CLEAR_EARLY = "-XX:SoftRefLRUPolicyMSPerMB=0";

    @ParameterizedTest
    @CsvSource({"member,G1", "member,Serial", "member,Parallel", "client,G1", "held,G1", "feed,G1"})
    void backlogThatFillsTheHeapBecomesAGap(String scenario, String collector) throws Exception {
        run(scenario, "-XX:+Use" + collector + "GC");
    }

    @Test
    void eventsThatShareADocumentAllArriveAfterManyCollections() throws Exception {
        run("shared", CLEAR_EARLY);
    }

    @ParameterizedTest
    @CsvSource({"small-member,G1", "small-member,Serial", "small-client,G1", "small-held,G1", "small-feed,G1"})
    void smallEventsAllArriveWhileMoreThanHalfTheHeapIsLive(String scenario, String collector) throws Exception {
        run(scenario, "-XX:+Use" + collector + "GC", CLEAR_EARLY);
    }

    @Test
    void smallEventsAreSafeOnlyWithinAShareOfTheHeap() throws Exception {
        run("share", "-XX:+UseG1GC", CLEAR_EARLY);
    }

    private static void run(String scenario, String... collectorOptions) throws Exception {
        List<String> options =
                new ArrayList<>(List.of("-Xmx96m", "-XX:+ExitOnOutOfMemoryError", "-XX:TieredStopAtLevel=1"));
        options.addAll(List.of(collectorOptions));
        Processes.Exited exited = Processes.run(Processes.java(options, Scenarios.class, List.of(scenario)), PATIENCE);

        assertThat(exited.code()).as(exited.output()).isZero();
    }

    record Saved(long index, String document) {}

    record Counted(long index) {}

    static final class Scenarios {

        private static final long EVENTS = 9_000;

        private final List<byte[]> liveData = new ArrayList<>();
        private final StateGate gate = new StateGate();
        private final StateExits exits = new StateExits(gate);
        private final AfterApply target = new AfterApply(gate, exits);
        private final HeldEvents held = new HeldEvents(target, exits, gate.exposure());
        private final CompletableFuture<Boolean> unblocked = new CompletableFuture<>();

        /** The index of each {@link Saved}, and each other event itself. */
        private final Queue<Object> heard = new ConcurrentLinkedQueue<>();

        private Scenarios() {
            exits.begin(List.of(), new DefaultListableBeanFactory(), new ResolvedNode(null));
            target.events().startRemote(event -> {
                unblocked.join();
                heard.add(event instanceof Saved saved ? saved.index() : event);
            });
        }

        public static void main(String[] arguments) {
            Scenarios scenarios = new Scenarios();
            try {
                switch (arguments[0]) {
                    case "member" -> scenarios.slowListener(scenarios::apply);
                    case "client" -> scenarios.slowListener(scenarios::receive);
                    case "held" -> scenarios.unconfirmedCommands();
                    case "feed" -> scenarios.slowFeed();
                    case "shared" -> scenarios.sharedDocument();
                    case "small-member" -> scenarios.smallEvents(scenarios::applySmall);
                    case "small-client" -> scenarios.smallEvents(scenarios::receiveSmall);
                    case "small-held" -> scenarios.smallUnconfirmedEvents();
                    case "small-feed" -> scenarios.smallEventsAndNoticesInTheFeed();
                    case "share" -> scenarios.shareOfTheHeap();
                    default -> throw new IllegalArgumentException(arguments[0]);
                }
            } finally {
                Reference.reachabilityFence(scenarios);
            }
        }

        private void slowListener(LongConsumer publish) {
            LongStream.rangeClosed(1, EVENTS).forEach(publish);
            unblocked.complete(true);
            awaitHeard(new Resync(EVENTS));
            publish.accept(EVENTS + 1);
            awaitHeard(EVENTS + 1);

            assertThat(heard).startsWith(1L).endsWith(new Resync(EVENTS), EVENTS + 1);
            long beforeTheGap = heard.size() - 2L;
            assertThat(target.events().dropped()).isEqualTo(EVENTS - beforeTheGap);
        }

        private void unconfirmedCommands() {
            EventFeed.Cursor cursor = openCursor();
            Exposures.exposeThrough(gate.exposure(), 0);
            LongStream.rangeClosed(1, EVENTS).forEach(this::hold);
            Exposures.exposeThrough(gate.exposure(), Long.MAX_VALUE);

            assertThat(held.release()).isFalse();
            assertContinuesAfterAGap(cursor);
        }

        private void slowFeed() {
            EventFeed.Cursor cursor = openCursor();
            LongStream.rangeClosed(1, EVENTS).forEach(this::apply);

            assertContinuesAfterAGap(cursor);
        }

        private void sharedDocument() {
            String document = document();
            for (long index = 1; index <= EVENTS; index++) {
                if (index % 1_000 == 0) {
                    System.gc();
                }
                held.applied(index, List.of(new Saved(index, document)), RunningCommand.Events.DELIVER);
            }
            unblocked.complete(true);

            await().atMost(PATIENCE).until(() -> heard.contains(EVENTS) || heard.contains(new Resync(EVENTS)));
            assertThat(List.copyOf(heard))
                    .isEqualTo(LongStream.rangeClosed(1, EVENTS).boxed().toList());
        }

        private void smallEvents(LongConsumer publish) {
            fillHalfTheHeap();
            LongStream.rangeClosed(1, EVENTS).forEach(publish);
            clearSoftReferences();

            assertAllSmallEventsArrive();
        }

        /** Together, the events of one command are not small. */
        private void smallUnconfirmedEvents() {
            int perCommand = 100;
            fillHalfTheHeap();
            Exposures.exposeThrough(gate.exposure(), 0);
            for (long first = 1; first <= EVENTS; first += perCommand) {
                held.applied(first, counted(first, first + perCommand - 1), RunningCommand.Events.HOLD);
            }
            clearSoftReferences();
            Exposures.exposeThrough(gate.exposure(), Long.MAX_VALUE);

            assertThat(held.release()).isFalse();
            assertThat(target.events().size()).as("events passed on").isPositive();
            assertAllSmallEventsArrive();
        }

        private void smallEventsAndNoticesInTheFeed() {
            int commands = 20;
            fillHalfTheHeap();
            EventFeed.Cursor cursor = openCursor(WatchRequest.newBuilder()
                    .addEventTypes(Counted.class.getName())
                    .addTopics("prices"));
            for (long index = 1; index <= commands; index++) {
                applySmall(index);
                target.feed().notice("prices", "changed");
            }
            clearSoftReferences();

            Changes.Builder frame = read(cursor);
            assertThat(frame.getMissed()).isFalse();
            assertThat(frame.getChangesCount()).isEqualTo(2 * commands);
        }

        private void shareOfTheHeap() {
            fillHalfTheHeap();
            Backlog<byte[]> backlog = new Backlog<>();
            long share = Runtime.getRuntime().maxMemory() / 48;

            long kept = keptBytes(backlog);
            assertThat(kept).isBetween(share * 9 / 10, share);
            assertThat(keptBytes(backlog)).as("after removals").isEqualTo(kept);
            overfill(backlog);
            backlog.clear();
            assertThat(keptBytes(backlog)).as("after clear()").isEqualTo(kept);
        }

        /** Leaves the backlog empty, with removals at both ends. */
        private static long keptBytes(Backlog<byte[]> backlog) {
            overfill(backlog);
            // The lock keeps the backlog from refreshing its items between two collections.
            synchronized (backlog) {
                clearSoftReferences();
            }
            long kept = 0;
            while (!backlog.isEmpty()) {
                backlog.removeFirst();
                byte[] last = backlog.peekLast();
                byte[] first = backlog.peekFirst();
                kept += first != null ? first.length : 0;
                if (last != null && backlog.size() > 1) {
                    kept += last.length;
                    backlog.removeLast();
                }
            }
            return kept;
        }

        private static void overfill(Backlog<byte[]> backlog) {
            for (int i = 0; i < EVENTS; i++) {
                backlog.addAll(List.of(new byte[900]));
            }
        }

        private void assertAllSmallEventsArrive() {
            unblocked.complete(true);

            await().atMost(PATIENCE)
                    .until(() -> heard.size() == EVENTS || heard.stream().anyMatch(Resync.class::isInstance));
            assertThat(heard).noneMatch(Resync.class::isInstance);
            assertThat(List.copyOf(heard)).isEqualTo(counted(1, EVENTS));
        }

        private void fillHalfTheHeap() {
            int bytes = 10_000;
            while (liveData.size() <= Runtime.getRuntime().maxMemory() / 2 / bytes) {
                liveData.add(new byte[bytes]);
            }
        }

        private static void clearSoftReferences() {
            for (int i = 0; i < 4; i++) {
                System.gc();
            }
        }

        private void assertContinuesAfterAGap(EventFeed.Cursor cursor) {
            assertThat(read(cursor).getMissed()).isTrue();

            apply(EVENTS + 1);
            Changes.Builder frame = read(cursor);
            assertThat(frame.getMissed()).isFalse();
            assertThat(frame.getChangesCount()).isEqualTo(1);
        }

        private EventFeed.Cursor openCursor() {
            return openCursor(WatchRequest.newBuilder().addEventTypes(Saved.class.getName()));
        }

        private EventFeed.Cursor openCursor(WatchRequest.Builder request) {
            EventFeed.Cursor cursor = target.feed().open(request.build(), false, () -> {});
            assertThat(read(cursor).getMissed()).as("the first frame").isTrue();
            return cursor;
        }

        private Changes.Builder read(EventFeed.Cursor cursor) {
            target.feed().collect();
            return Objects.requireNonNull(cursor.read(true));
        }

        private void apply(long index) {
            held.applied(index, List.of(new Saved(index, document())), RunningCommand.Events.DELIVER);
        }

        private void hold(long index) {
            held.applied(index, List.of(new Saved(index, document())), RunningCommand.Events.HOLD);
        }

        private void receive(long index) {
            target.events().received(index, new Saved(index, document()));
        }

        private void applySmall(long index) {
            held.applied(index, counted(index, index), RunningCommand.Events.DELIVER);
        }

        private void receiveSmall(long index) {
            target.events().received(index, new Counted(index));
        }

        private static List<Object> counted(long first, long last) {
            return LongStream.rangeClosed(first, last)
                    .<Object>mapToObj(Counted::new)
                    .toList();
        }

        private void awaitHeard(Object event) {
            await().atMost(PATIENCE).until(() -> heard.contains(event));
        }

        private static String document() {
            return "x".repeat(100_000);
        }
    }
}
