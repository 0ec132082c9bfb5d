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
import io.raftify.replication.support.Compatibility;
import io.raftify.testing.Processes;
import java.time.Duration;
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

/** Each case queues 9,000 events with a document of 100 KB, in a JVM whose heap has 96 MB. */
@NullMarked
@Tag("extended")
class EventBacklogTests {

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @ParameterizedTest
    @CsvSource({"member,G1", "member,Serial", "member,Parallel", "client,G1", "held,G1", "feed,G1"})
    void backlogThatFillsTheHeapBecomesAGap(String scenario, String collector) throws Exception {
        run(scenario, "-XX:+Use" + collector + "GC");
    }

    /** With this option, the JVM clears a soft reference that is unused between two collections. */
    @Test
    void eventsThatShareADocumentAllArriveAfterManyCollections() throws Exception {
        run("shared", "-XX:SoftRefLRUPolicyMSPerMB=0");
    }

    private static void run(String scenario, String option) throws Exception {
        List<String> options = List.of("-Xmx96m", "-XX:+ExitOnOutOfMemoryError", "-XX:TieredStopAtLevel=1", option);
        Processes.Exited exited = Processes.run(Processes.java(options, Scenarios.class, List.of(scenario)), PATIENCE);

        assertThat(exited.code()).as(exited.output()).isZero();
    }

    record Saved(long index, String document) {}

    static final class Scenarios {

        private static final long EVENTS = 9_000;

        private final StateGate gate = new StateGate();
        private final StateExits exits = new StateExits(gate, Compatibility.PREVIEW_5);
        private final AfterApply target = new AfterApply(gate, exits, Compatibility.PREVIEW_5);
        private final HeldEvents held = new HeldEvents(target, exits, gate.exposure());
        private final CompletableFuture<Boolean> unblocked = new CompletableFuture<>();

        /** Each {@link Resync}, and the index of each other event. */
        private final Queue<Object> heard = new ConcurrentLinkedQueue<>();

        private Scenarios() {
            exits.begin(List.of(), new DefaultListableBeanFactory());
            target.events().startRemote(event -> {
                unblocked.join();
                heard.add(event instanceof Saved saved ? saved.index() : event);
            });
        }

        public static void main(String[] arguments) {
            Scenarios scenarios = new Scenarios();
            switch (arguments[0]) {
                case "member" -> scenarios.slowListener(scenarios::apply);
                case "client" -> scenarios.slowListener(scenarios::receive);
                case "held" -> scenarios.unconfirmedCommands();
                case "feed" -> scenarios.slowFeed();
                case "shared" -> scenarios.sharedDocument();
                default -> throw new IllegalArgumentException(arguments[0]);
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

        private void assertContinuesAfterAGap(EventFeed.Cursor cursor) {
            assertThat(read(cursor).getMissed()).isTrue();

            apply(EVENTS + 1);
            Changes.Builder frame = read(cursor);
            assertThat(frame.getMissed()).isFalse();
            assertThat(frame.getChangesCount()).isEqualTo(1);
        }

        private EventFeed.Cursor openCursor() {
            WatchRequest request = WatchRequest.newBuilder()
                    .addEventTypes(Saved.class.getName())
                    .build();
            EventFeed.Cursor cursor = target.feed().open(request, false, () -> {});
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

        private void awaitHeard(Object event) {
            await().atMost(PATIENCE).until(() -> heard.contains(event));
        }

        private static String document() {
            return "x".repeat(100_000);
        }
    }
}
