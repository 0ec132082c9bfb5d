package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static io.raftify.replication.ReplicationTestSupport.findings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.springframework.beans.BeanUtils;

/** Half of an inner command never stays: the start reports it, and the outer command fails. */
@NullMarked
class UnseenInnerWriteTests {

    static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    interface Inner {
        void attempt();

        String show();
    }

    static class Batch {
        private final Inner inner;

        @ReplicatedState
        private int refused;

        Batch(Inner inner) {
            this.inner = inner;
        }

        @ReplicatedCommand("batch.run")
        public int run() {
            try {
                inner.attempt();
            } catch (Refused skipped) {
                refused++;
            }
            return refused;
        }
    }

    private static void assertNoHalfStays(Class<? extends Inner> type) {
        assertThat(findings(context(type, Batch.class))).contains("can fail after a write");
        context(type, Batch.class).run(context -> {
            Inner inner = context.getBean(Inner.class);
            String before = inner.show();

            Throwable told = catchThrowable(
                    () -> assertThat(context.getBean(Batch.class).run()).isOne());

            assertThat(told instanceof AssertionError).isFalse();
            assertThat(inner.show()).as("the caller got %s", told).isEqualTo(before);
        });
    }

    static final class Seat {
        boolean taken;

        void take() {
            taken = true;
        }
    }

    static class LazyLookup implements Inner {
        @ReplicatedState
        private final Map<String, Seat> seats = new TreeMap<>(Map.of("A1", new Seat()));

        @Override
        @ReplicatedCommand("attempt")
        public void attempt() {
            seatsOf(List.of("A1", "unknown")).forEach(Seat::take);
        }

        private Stream<Seat> seatsOf(List<String> ids) {
            return ids.stream().map(id -> Optional.ofNullable(seats.get(id)).orElseThrow(Refused::new));
        }

        @Override
        @ReplicatedQuery
        public String show() {
            return "taken " + seats.get("A1").taken;
        }
    }

    @Test
    void streamThatAHelperReturnsFailsAfterAWrite() {
        assertNoHalfStays(LazyLookup.class);
    }

    static class Vouchers implements Inner {
        @ReplicatedState
        private final Map<String, String> vouchers = new TreeMap<>(Map.of("code", "ended campaign"));

        @ReplicatedState
        private final Map<String, Integer> discounts = new TreeMap<>();

        @ReplicatedState
        int granted;

        @Override
        @ReplicatedCommand("attempt")
        public void attempt() {
            granted += Optional.ofNullable(vouchers.remove("code"))
                    .map(campaign -> discounts.get(campaign))
                    .orElseThrow(Refused::new);
        }

        @Override
        @ReplicatedQuery
        public String show() {
            return vouchers.toString();
        }
    }

    @Test
    void optionalThatMapEmptiesFailsAfterARemoval() {
        assertNoHalfStays(Vouchers.class);
    }

    static class Groups implements Inner {
        @ReplicatedState
        final Set<String> admins = new TreeSet<>(Set.of("ann"));

        @ReplicatedState
        final Set<String> editors = new TreeSet<>(Set.of("ann", "bob"));

        @Override
        @ReplicatedCommand("attempt")
        public void attempt() {
            leave("ann");
            if (admins.isEmpty()) {
                throw new Refused();
            }
        }

        protected void leave(String user) {
            Stream.of(admins, editors).forEach(group -> group.remove(user));
        }

        @Override
        @ReplicatedQuery
        public String show() {
            return admins + " " + editors;
        }
    }

    @Test
    void writeToCollectionsInAStreamOf() {
        assertNoHalfStays(Groups.class);
    }

    static class GroupsInAList implements Inner {
        @ReplicatedState
        private final Set<String> admins = new TreeSet<>(Set.of("ann"));

        @ReplicatedState
        private final Set<String> editors = new TreeSet<>(Set.of("ann", "bob"));

        @Override
        @ReplicatedCommand("attempt")
        public void attempt() {
            for (Set<String> group : Arrays.asList(admins, editors)) {
                group.remove("ann");
            }
            if (admins.isEmpty()) {
                throw new Refused();
            }
        }

        @Override
        @ReplicatedQuery
        public String show() {
            return admins + " " + editors;
        }
    }

    @Test
    void writeToCollectionsInAnAsList() {
        assertNoHalfStays(GroupsInAList.class);
    }

    static class Rooms implements Inner {
        @ReplicatedState
        private final Map<String, Set<String>> rooms = new TreeMap<>(Map.of("lobby", new TreeSet<>(Set.of("ann"))));

        @Override
        @ReplicatedCommand("attempt")
        public void attempt() {
            List<Set<String>> joined = new ArrayList<>();
            rooms.forEach((name, users) -> {
                if (users.contains("ann")) {
                    joined.add(users);
                }
            });
            for (Set<String> users : joined) {
                users.remove("ann");
                if (users.isEmpty()) {
                    throw new Refused();
                }
            }
        }

        @Override
        @ReplicatedQuery
        public String show() {
            return rooms.toString();
        }
    }

    @Test
    void writeToCollectionsThatALambdaHasGathered() {
        assertNoHalfStays(Rooms.class);
    }

    static class Fees implements Inner {
        @ReplicatedState
        private final LongAdder accrued = new LongAdder();

        Fees() {
            accrued.add(5);
        }

        @Override
        @ReplicatedCommand("attempt")
        public void attempt() {
            if (accrued.sumThenReset() < 100) {
                throw new Refused();
            }
        }

        @Override
        @ReplicatedQuery
        public String show() {
            return "accrued " + accrued.sum();
        }
    }

    @Test
    void resetOfAnAdder() {
        assertNoHalfStays(Fees.class);
    }

    public static class Profile {
        private String name = "ann";

        public String getName() {
            return name;
        }

        public void setName(String name) {
            this.name = name;
        }
    }

    public record Patch(String name) {}

    static class Profiles implements Inner {
        @ReplicatedState
        private final Map<String, Profile> profiles = new TreeMap<>(Map.of("1", new Profile()));

        @Override
        @ReplicatedCommand("attempt")
        public void attempt() {
            Profile profile = profiles.get("1");
            BeanUtils.copyProperties(new Patch(""), profile);
            if (profile.getName().isEmpty()) {
                throw new Refused();
            }
        }

        @Override
        @ReplicatedQuery
        public String show() {
            return "name " + profiles.get("1").getName();
        }
    }

    @Test
    void propertiesThatALibraryCopiesIntoAnEntity() {
        assertNoHalfStays(Profiles.class);
    }
}
