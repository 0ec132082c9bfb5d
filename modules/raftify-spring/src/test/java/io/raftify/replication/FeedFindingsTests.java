package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.findings;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** What a command feeds stays empty on a member that loads a snapshot. */
@NullMarked
@Tag("extended")
class FeedFindingsTests {

    private final Path directory;

    FeedFindingsTests(@TempDir Path directory) {
        this.directory = directory;
    }

    private ApplicationContextRunner shop(String code) throws IOException {
        String source = """
                public static class Feed {
                    final Sinks.Many<String> changes = Sinks.many().replay().all();
                    void send(String item) { changes.emitNext(item, Sinks.EmitFailureHandler.FAIL_FAST); }
                }
                public static class Shop {
                    @ReplicatedState final Deque<String> items = new ArrayDeque<>();
                    @org.springframework.beans.factory.annotation.Autowired Feed feed;
                    final Sinks.Many<String> sink = Sinks.many().replay().all();
                    final java.util.function.Consumer<String> callback = sink::tryEmitNext;
                    final Queue<String> queue = new java.util.concurrent.LinkedBlockingQueue<>();
                    java.util.concurrent.SubmissionPublisher<String> publisher;
                    io.reactivex.rxjava3.subjects.PublishSubject<String> subject;
                    kotlinx.coroutines.flow.MutableSharedFlow<String> flow;
                    final List<reactor.core.publisher.FluxSink<String>> subscribers = new ArrayList<>();
                    @ReplicatedCommand("add") public void add(String item) { items.add(item); %s; }
                }
                """.formatted(code);
        return new CompiledApp(directory, source.replace("Sinks.", "reactor.core.publisher.Sinks."))
                .context("Feed", "Shop");
    }

    @ParameterizedTest
    @CsvSource({
        "sink.tryEmitNext(item), Shop.sink",
        "callback.accept(item), tryEmitNext",
        "feed.send(item), Feed.changes",
        "items.forEach(publisher::submit), Shop.publisher",
        "subject.onNext(item), Shop.subject",
        "flow.tryEmit(item), Shop.flow",
        "subscribers.forEach(each -> each.next(item)), Shop.subscribers"
    })
    void aSinkOrPublisherIsAFinding(String code, String name) throws IOException {
        assertThat(findings(shop(code))).contains(name, "CommandContext.publish", "Resync");
    }

    @Test
    void theFindingForAQueuePointsToEvents() throws IOException {
        assertThat(findings(shop("queue.offer(item)")))
                .contains("queue, by offer()", "CommandContext.publish", "Resync");
    }

    @Test
    void replicatedAndTemporaryObjectsAreNoFinding() throws IOException {
        assertThat(findings(shop("Sinks.one().tryEmitValue(item); new ArrayDeque<String>().add(item)")))
                .isEmpty();
    }
}
