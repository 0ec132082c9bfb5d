package io.raftify.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.StoredMap;
import io.raftify.replication.lost.CopyWatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.beans.factory.annotation.Autowired;

/** Whether a change is lost depends on what a command does with its arguments. */
@NullMarked
@SuppressWarnings("NullAway") // Callers pass null for the context.
@Tag("extended")
@ReplicatedBeanTest(
        beans = LostArgumentChangesTests.Cabs.class,
        properties = "raftify.lost-changes.ignore=LostArgumentChangesTests.ignoredCallerIsSilent")
class LostArgumentChangesTests {

    static class Cab {
        int number;
        boolean free;
        List<String> riders = new ArrayList<>();
    }

    record Freed(Cab cab) {}

    enum Destination {
        HEAP,
        STORED_MAP,
        RESULT,
        EVENT,
        CLONE,
        SAME_FIELD,
        DELETED
    }

    static class Cabs {
        @ReplicatedState
        private final Map<String, Cab> cabs = new TreeMap<>();

        @ReplicatedState
        private final StoredMap<String, Boolean> archive = StoredMap.create();

        @ReplicatedState
        private final List<String> notes = new ArrayList<>();

        @ReplicatedCommand("reset")
        public void reset(int noteLength) {
            cabs.clear();
            cabs.put("a", new Cab());
            cabs.computeIfAbsent("other", id -> new Cab()).free = true;
            archive.clear();
            notes.clear();
            notes.add("x".repeat(noteLength));
        }

        @ReplicatedQuery
        public Cab get() {
            return Objects.requireNonNull(cabs.get("a"));
        }

        @ReplicatedCommand("free")
        public boolean free(CommandContext context, Cab cab) {
            cab.free = true;
            notes.add("freed at " + context.index());
            return cab.free;
        }

        @ReplicatedCommand("boardAll")
        public CompletableFuture<Integer> boardAll(List<Cab> all) {
            all.forEach(cab -> cab.riders.add("zoe"));
            return CompletableFuture.completedFuture(all.size());
        }

        @ReplicatedCommand("freeInto")
        public @Nullable Cab freeInto(Cab cab, Destination destination, CommandContext context) {
            cab.free = true;
            switch (destination) {
                case HEAP -> cabs.put("b", cab);
                case STORED_MAP -> archive.put("b", cab.free);
                case EVENT -> context.publish(new Freed(cab));
                case CLONE -> cabs.computeIfAbsent("b", id -> new Cab()).free = cab.free;
                case SAME_FIELD -> get().free = cab.free;
                case DELETED -> cabs.remove("a");
                case RESULT -> {
                    return cab;
                }
            }
            return null;
        }

        @ReplicatedCommand("refuse")
        public void refuse(Cab cab) {
            cab.free = true;
            throw new IllegalStateException("refused");
        }

        @ReplicatedCommand("add")
        public int add(Cab cab) {
            cab.number = cabs.size();
            cabs.put("b", cab);
            return cab.number;
        }

        @ReplicatedCommand("note")
        public void note(String rider) {
            notes.add(rider);
        }

        @ReplicatedCommand("board")
        public void board(String rider) {
            get().riders.add(rider);
        }
    }

    @Autowired
    Cabs cabs;

    @Autowired
    CopyWatch watch;

    @BeforeEach
    void reset() {
        cabs.reset(0);
    }

    private void assertLost(String field, String cause) {
        assertThat(watch.endTest())
                .singleElement()
                .asString()
                .startsWith(field + " was changed on a copy")
                .contains(cause);
    }

    @Test
    void commandThatOnlyChangesItsArgumentIsNamed() {
        assertThat(cabs.free(null, cabs.get())).isTrue();

        assertLost("Cab.free", "to Cabs.free, which changed it and did not store it");
    }

    @Test
    void nestedChangeOfAnAsynchronousCommandIsNamed() {
        assertThat(cabs.boardAll(List.of(cabs.get())).join()).isOne();

        assertLost("Cab.riders", "Cabs.boardAll");
    }

    @ParameterizedTest
    @EnumSource
    void changedArgumentWithADestinationIsSilent(Destination destination) {
        cabs.freeInto(cabs.get(), destination, null);

        assertThat(watch.endTest()).isEmpty();
    }

    @Test
    void argumentThatWasNeverInTheStateIsSilent() {
        Cab cab = new Cab();
        cabs.free(null, cab);
        cab.number = 7;

        assertThat(watch.endTest()).isEmpty();
    }

    @Test
    void failedCommandIsSilent() {
        assertThatIllegalStateException()
                .isThrownBy(() -> cabs.refuse(cabs.get()))
                .withMessage("refused");

        assertThat(watch.endTest()).isEmpty();
    }

    @Test
    void stateBeyondTheLimitIsSilent() {
        cabs.reset(3_000_000);

        assertThat(cabs.free(null, cabs.get())).isTrue();
        assertThat(watch.endTest()).isEmpty();
    }

    @Test
    void ignoredCallerIsSilent() {
        cabs.free(null, cabs.get());

        assertThat(watch.endTest()).isEmpty();
    }

    @Test
    void valueThatIsSentForAnotherPurposeSavesNothing() {
        cabs.get().riders.add("zoe");
        cabs.note("zoe");

        assertLost("Cab.riders", "Cabs.get returned that copy");
    }

    @Test
    void valueThatOneOfSeveralCommandsSavesIsSilent() {
        cabs.get().riders.add("zoe");
        cabs.note("zoe");
        cabs.board("zoe");
        cabs.note("zoe");

        assertThat(watch.endTest()).isEmpty();
    }

    @Test
    void changeOfANewObjectAfterItWasStoredIsNamed() {
        Cab cab = new Cab();
        cabs.add(cab);
        cab.riders.add("zoe");

        assertLost("Cab.riders", "to Cabs.add, which stored its own copy");
    }

    @Test
    void newObjectThatIsStoredAgainIsSilent() {
        Cab cab = new Cab();
        cabs.add(cab);
        cab.free = true;
        cabs.add(cab);

        assertThat(watch.endTest()).isEmpty();
    }

    @Test
    void callerMayRepeatAChangeOfTheCommand() {
        Cab cab = new Cab();
        cab.number = cabs.add(cab);

        assertThat(watch.endTest()).isEmpty();
    }
}
