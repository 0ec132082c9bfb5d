package com.example.behavior;

import static com.example.behavior.Observations.startOf;

import com.example.statistics.Statistics;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.ClusterClock;
import io.raftify.node.RaftNode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.stereotype.Component;

/** What a start accepts. */
final class StartupPrograms {

    private static final String FAIL = "raftify.determinism.check=fail";

    private StartupPrograms() {}

    static class Visits {

        @ReplicatedState
        private int visits;

        private final Statistics statistics;

        Visits(Statistics statistics) {
            this.statistics = statistics;
        }

        @ReplicatedCommand("visits.add")
        public void add() {
            statistics.count();
            visits++;
        }

        @ReplicatedQuery
        public int visits() {
            statistics.count();
            return visits;
        }
    }

    @Program(notices = "follows calls into all packages", onPreview4 = "starts", onPreview5 = "starts")
    static String harmlessCounterWithAFailingCheck(Applications applications) {
        return startOf(() -> applications.member(List.of(Visits.class, Statistics.class), FAIL));
    }

    static class Diary {

        @ReplicatedState
        private final List<String> lines = new ArrayList<>();

        private final ClusterClock clock;

        Diary(ClusterClock clock) {
            this.clock = clock;
        }

        @ReplicatedCommand("diary.write")
        public int write(String text) {
            lines.add(String.format("%s: %s", clock.instant(), text));
            return lines.size();
        }
    }

    @Program(
            notices = "no longer reports `ClusterClock`",
            onPreview4 = "fails to start",
            onPreview5 = "starts",
            notRestored = "A correct program did not start.")
    static String clusterClockWithAFailingCheck(Applications applications) {
        return startOf(() -> applications.member(List.of(Diary.class), FAIL));
    }

    static class Note {
        String text = "";
    }

    @Component("notes")
    static class Notes {

        @ReplicatedState
        private final List<Note> notes = new ArrayList<>();

        @ReplicatedCommand("notes.add")
        public int add() {
            notes.add(new Note());
            return notes.size();
        }
    }

    static class DatedNote {
        String text = "";
        Instant created = Instant.now();
    }

    @Component("notes")
    static class DatedNotes {

        @ReplicatedState
        private final List<DatedNote> notes = new ArrayList<>();

        @ReplicatedCommand("notes.add")
        public int add() {
            return notes.size();
        }
    }

    @Program(
            notices = "is refused if its initializer reads a clock",
            onPreview4 = "starts",
            onPreview5 = "fails to start",
            notRestored = "Each member gave the stored objects its own time, so replicas diverged.")
    static String addedFieldThatReadsAClock(Applications applications) {
        try (ConfigurableApplicationContext before = applications.member(List.of(Notes.class))) {
            before.getBean(Notes.class).add();
            before.getBean(RaftNode.class).snapshot().join();
        }
        return startOf(() -> applications
                .member(List.of(DatedNotes.class))
                .getBean(DatedNotes.class)
                .add());
    }

    static class Box<T> {
        List<T> content = new ArrayList<>();
    }

    static class Boxes {

        @ReplicatedState
        private long sum;

        @ReplicatedCommand("boxes.add")
        public <S extends Box<Long>> long add(S box) {
            sum += box.content.get(0);
            return sum;
        }
    }

    @Program(
            notices = "may have a generic bound",
            onPreview4 = "fails to start",
            onPreview5 = "starts",
            notRestored = "A correct program did not start.")
    static String commandWithAGenericBound(Applications applications) {
        return startOf(() -> applications.member(List.of(Boxes.class)));
    }
}
