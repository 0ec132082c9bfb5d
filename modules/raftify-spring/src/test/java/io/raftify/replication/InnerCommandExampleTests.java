package io.raftify.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The example in "Commands that call commands". */
@NullMarked
class InnerCommandExampleTests {

    public static class SoldOut extends RuntimeException {}

    static class Seats {
        @ReplicatedState
        private final Set<String> taken = new TreeSet<>();

        @ReplicatedCommand("seats.reserve")
        public void reserve(String show) {
            if (taken.contains(show)) {
                throw new SoldOut();
            }
            taken.add(show);
        }
    }

    static class Bookings {
        private final Seats seats;

        @ReplicatedState
        private final List<String> waitingList = new ArrayList<>();

        Bookings(Seats seats) {
            this.seats = seats;
        }

        @ReplicatedCommand("bookings.book")
        public void book(String show, String customer) {
            try {
                seats.reserve(show); // throws SoldOut before it changes anything
            } catch (SoldOut soldOut) {
                waitingList.add(customer);
            }
        }

        @ReplicatedQuery
        public List<String> waitingList() {
            return List.copyOf(waitingList);
        }
    }

    @Test
    void outerCommandGoesOnAfterAFailedCheck() {
        ReplicationTestSupport.context(Seats.class, Bookings.class).run(context -> {
            Bookings bookings = context.getBean(Bookings.class);

            bookings.book("premiere", "first");
            bookings.book("premiere", "second");

            assertThat(bookings.waitingList()).containsExactly("second");
        });
    }
}
