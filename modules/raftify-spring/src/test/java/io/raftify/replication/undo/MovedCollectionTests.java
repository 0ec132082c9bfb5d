package io.raftify.replication.undo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.ObjectProvider;

/**
 * A command moves a nested collection into a new holder, where its facade stays. A restored member has the plain collection there. Both
 * must judge alike whether an inner command has changed it.
 */
@NullMarked
class MovedCollectionTests {

    enum Holder {
        RECORD,
        OPTIONAL,
        UNMODIFIABLE_LIST,
        LIST,
        MAP,
        REFERENCE,
        OBJECT
    }

    static final class Full extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    static final class Guest {
        int seat;
    }

    record Show(List<Guest> guests) {}

    static final class Tour {
        List<Guest> guests = new ArrayList<>();
    }

    static class Seats {

        private final ObjectProvider<Seats> self;

        @ReplicatedState
        final Map<String, List<Guest>> drafts = new TreeMap<>();

        @ReplicatedState
        Show show = new Show(new ArrayList<>());

        @ReplicatedState
        Optional<List<Guest>> optional = Optional.empty();

        @ReplicatedState
        List<List<Guest>> lists = List.of();

        @ReplicatedState
        Map<String, List<Guest>> map = Map.of();

        @ReplicatedState
        AtomicReference<List<Guest>> reference = new AtomicReference<>();

        @ReplicatedState
        Tour tour = new Tour();

        @ReplicatedState
        int waiting;

        Seats(ObjectProvider<Seats> self) {
            this.self = self;
        }

        @ReplicatedCommand("seats.draft")
        public void draft() {
            drafts.put("draft", new ArrayList<>(List.of(new Guest())));
        }

        @ReplicatedCommand("seats.move")
        public void move(Holder holder) {
            List<Guest> guests = Objects.requireNonNull(drafts.remove("draft"));
            switch (holder) {
                case RECORD -> show = new Show(guests);
                case OPTIONAL -> optional = Optional.of(guests);
                case UNMODIFIABLE_LIST -> lists = List.of(guests);
                case LIST -> lists = new ArrayList<>(List.of(guests));
                case MAP -> map = new HashMap<>(Map.of("guests", guests));
                case REFERENCE -> reference = new AtomicReference<>(guests);
                case OBJECT -> {
                    tour = new Tour();
                    tour.guests = guests;
                }
            }
        }

        /** Takes its write back before it throws. */
        @ReplicatedCommand("seats.reserve")
        public void reserve(Holder holder) {
            List<Guest> guests = switch (holder) {
                case RECORD -> show.guests();
                case OPTIONAL -> optional.orElseThrow();
                case UNMODIFIABLE_LIST, LIST -> lists.getFirst();
                case MAP -> Objects.requireNonNull(map.get("guests"));
                case REFERENCE -> reference.get();
                case OBJECT -> tour.guests;
            };
            guests.add(new Guest());
            guests.removeLast();
            throw new Full();
        }

        @ReplicatedCommand("seats.book")
        public void book(Holder holder) {
            try {
                self.getObject().reserve(holder);
            } catch (Full _) {
                waiting++;
            }
        }
    }

    @Test
    void restoredMemberJudgesAnInnerCommandAlike() {
        Member.run(
                Seats.class,
                live -> Member.run(Seats.class, restored -> {
                    for (Holder holder : Holder.values()) {
                        live.bean().draft();
                        live.bean().move(holder);
                        restored.node().restore(live.node().writeSnapshot());

                        Throwable failure = catchThrowable(() -> live.bean().book(holder));
                        restored.node()
                                .arrives(live.node().committed().getLast())
                                .join();

                        assertThat(restored.digests())
                                .as("%s, after the outcome %s", holder, failure)
                                .isEqualTo(live.digests());
                    }
                }));
    }
}
