package io.raftify.replication.divergence;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.replication.TestParts;
import io.raftify.replication.state.StateDigests;
import io.raftify.replication.support.Proxies;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A lone leader takes a digest for each batch unless its state is large, so the size of a state must follow the cost of its digest. */
@NullMarked
class DigestCostTests {

    private static final int LENGTH = 8 << 20;
    private static final long LARGE = 100_000;

    record Document(String title, String body) {}

    static class Archive {

        @ReplicatedState
        private final List<byte[]> blocks = new ArrayList<>();

        @ReplicatedState
        private final List<Document> documents = new ArrayList<>();

        @ReplicatedState
        private long[] numbers = new long[0];

        @ReplicatedState
        private String text = "";

        @ReplicatedCommand("archive.clear")
        public void clear() {
            blocks.clear();
            documents.clear();
            numbers = new long[0];
            text = "";
        }
    }

    static Stream<Named<Consumer<Archive>>> fewLongValues() {
        return Stream.of(
                Named.of("an array of bytes", archive -> archive.blocks.add(new byte[LENGTH])),
                Named.of("an array of numbers", archive -> archive.numbers = new long[LENGTH]),
                Named.of("a text", archive -> archive.text = "x".repeat(LENGTH)),
                Named.of("a record", archive -> archive.documents.add(new Document("terms", "x".repeat(LENGTH)))));
    }

    @ParameterizedTest
    @MethodSource("fewLongValues")
    void stateIsLargeWhileItHoldsOneLongValue(Consumer<Archive> filling) {
        context(Archive.class).run(context -> {
            Archive archive = (Archive) Proxies.target(context.getBean(Archive.class));
            StateDigests digests = new StateDigests(TestParts.state(context.getBean(ReplicatedBeans.class)));
            DigestSampler sampler = new DigestSampler(new Checkpoints(digests, Runnable::run), (_, _) -> {});

            filling.accept(archive);
            assertThat(sampler.captureForRules().get()).isNotEmpty();
            assertThat(sampler.size()).isGreaterThan(LARGE);

            archive.clear();
            assertThat(sampler.captureForRules().get()).isNotEmpty();
            assertThat(sampler.isSmall()).isTrue();
        });
    }
}
