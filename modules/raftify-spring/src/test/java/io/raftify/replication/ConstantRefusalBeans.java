package io.raftify.replication;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Each member of {@link ConstantRefusalTests} loads these classes anew, as its own JVM would. */
@NullMarked
public final class ConstantRefusalBeans {

    private ConstantRefusalBeans() {}

    /** Kotlin compiles {@code object SoldOut : RuntimeException()} to this. */
    @SuppressWarnings("StaticAssignmentOfThrowable")
    public static final class SoldOut extends RuntimeException {

        private static final long serialVersionUID = 1;
        public static final SoldOut INSTANCE = new SoldOut();

        private SoldOut() {}
    }

    public static class Seats {

        @ReplicatedState
        private int free;

        @ReplicatedCommand("seats.hold")
        public void hold() {
            if (free == 0) {
                throw SoldOut.INSTANCE;
            }
            free--;
        }

        @ReplicatedCommand("seats.reserve")
        public void reserve() {
            if (free == 0) {
                throw SoldOut.INSTANCE;
            }
            free--;
        }
    }

    public static class Bookings implements Supplier<List<String>> {

        @ReplicatedState
        private final List<String> waiting = new ArrayList<>();

        private final Seats seats;

        public Bookings(Seats seats) {
            this.seats = seats;
        }

        @ReplicatedCommand("bookings.book")
        public void book(String customer) {
            try {
                seats.reserve();
            } catch (SoldOut soldOut) {
                waiting.add(customer);
            }
        }

        @Override
        @ReplicatedQuery
        public List<String> get() {
            return List.copyOf(waiting);
        }
    }
}
