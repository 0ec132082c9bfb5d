package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.internal.DataLayout;
import io.raftify.replication.StoredMap;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real member that is restarted with a constructor that rounds its stored fees. */
@NullMarked
@Tag("slow")
class RoundingConstructorTests {

    private static final String DISCARD = "raftify.state.discard=Rounded.amount";

    record Fee(BigDecimal amount) {}

    record Rounded(BigDecimal amount) {
        Rounded {
            amount = amount.setScale(2, RoundingMode.DOWN);
        }
    }

    abstract static class Fees<V> {
        abstract Map<Integer, V> fees();

        abstract V fee(BigDecimal amount);

        @ReplicatedCommand("fees.charge")
        public void charge(int count) {
            for (int i = 0; i < count; i++) {
                fees().put(i, fee(new BigDecimal("0.004")));
            }
        }

        @ReplicatedQuery
        public String first() {
            return String.valueOf(fees().get(0));
        }
    }

    static class Exact extends Fees<Fee> {
        @ReplicatedState
        private final Map<Integer, Fee> fees = StoredMap.create();

        @Override
        Map<Integer, Fee> fees() {
            return fees;
        }

        @Override
        Fee fee(BigDecimal amount) {
            return new Fee(amount);
        }
    }

    abstract static class Rounding extends Fees<Rounded> {
        @Override
        Rounded fee(BigDecimal amount) {
            return new Rounded(amount);
        }
    }

    static class RoundingOnDisk extends Rounding {
        @ReplicatedState
        private final Map<Integer, Rounded> fees = StoredMap.create();

        @Override
        Map<Integer, Rounded> fees() {
            return fees;
        }
    }

    static class RoundingInHeap extends Rounding {
        @ReplicatedState
        private final Map<Integer, Rounded> fees = new TreeMap<>();

        @Override
        Map<Integer, Rounded> fees() {
            return fees;
        }
    }

    private final Path directory;
    private final Members members;

    RoundingConstructorTests(@TempDir Path directory) {
        this.directory = directory;
        members = new Members(1, directory, Banks.App.class);
    }

    @AfterEach
    void close() {
        members.close();
    }

    /** The map is large enough for a start to reuse the conversion of the one before. */
    @Test
    void everyStartIsRefusedUntilTheChangeIsDeclared() {
        start(Exact.class).charge(200);
        members.stop("n1");

        for (Class<?> build : List.of(RoundingOnDisk.class, RoundingOnDisk.class, RoundingInHeap.class)) {
            assertThatThrownBy(() -> start(build)).hasStackTraceContaining(DISCARD);
        }
        assertThat(start(Exact.class).first()).isEqualTo("Fee[amount=0.004]");
        members.stop("n1");

        start(RoundingOnDisk.class, DISCARD).charge(0);
        members.stop("n1");
        assertThat(start(RoundingOnDisk.class).first()).isEqualTo("Rounded[amount=0.00]");
    }

    @Test
    void memberThatWroteNoSnapshotParks() {
        start(Exact.class, Members.NO_SHUTDOWN_SNAPSHOT).charge(1);
        // An idle member copies its state, with which the next build compares its replay.
        Path copy = directory.resolve("n1").resolve(DataLayout.REPLAY).resolve(DataLayout.REPLAY_STATE);
        await().until(() -> copy.toFile().length() > 0);
        members.stop("n1");

        start(RoundingOnDisk.class);

        await().untilAsserted(() -> assertThat(members.status("n1").parked()).contains(DISCARD));
    }

    private Fees<?> start(Class<?> build, String... properties) {
        members.with(
                "n1",
                Stream.concat(Stream.of("bank=" + build.getName()), Stream.of(properties))
                        .toList());
        return members.start("n1").getBean(Fees.class);
    }
}
