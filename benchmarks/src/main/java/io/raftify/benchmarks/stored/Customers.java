package io.raftify.benchmarks.stored;

import io.raftify.annotation.Added;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.benchmarks.harness.Sized;
import io.raftify.replication.StoredMap;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A stored map with rows of about 300 bytes. The subclasses are versions of one bean, and the later ones add a component. */
abstract class Customers<V> implements Sized {

    record Address(String street, String city, String postalCode, String country) {}

    record Customer(
            UUID id,
            String name,
            String email,
            Address address,
            Instant since,
            BigDecimal balance,
            int orders,
            List<String> tags) {
        Customer {
            tags = List.copyOf(tags);
        }

        static Customer of(long number) {
            return new Customer(
                    new UUID(Orders.scramble(number), number),
                    "Customer number " + number,
                    "customer." + number + "@example.com",
                    new Address(number % 500 + " Harbor View Road", "Springfield", "62704", "United States"),
                    Instant.ofEpochSecond(1_700_000_000 + number),
                    BigDecimal.valueOf(number, 2),
                    (int) (number % 100),
                    List.of("newsletter", "verified", "segment-" + number % 20));
        }
    }

    record CustomerWithPhone(
            UUID id,
            String name,
            String email,
            Address address,
            Instant since,
            BigDecimal balance,
            int orders,
            List<String> tags,
            @Nullable String phone) {
        CustomerWithPhone {
            tags = List.copyOf(tags);
        }
    }

    record CustomerWithAddedPhone(
            UUID id,
            String name,
            String email,
            Address address,
            Instant since,
            BigDecimal balance,
            int orders,
            List<String> tags,
            @Added @Nullable String phone) {
        CustomerWithAddedPhone {
            tags = List.copyOf(tags);
        }
    }

    @ReplicatedState
    private final StoredMap<Long, V> customers = StoredMap.create();

    abstract V rowOf(Customer customer);

    @ReplicatedCommand("customers.fill")
    public void fill(long from, long to) {
        for (long number = from; number < to; number++) {
            customers.put(number, rowOf(Customer.of(number)));
        }
    }

    @Override
    @ReplicatedQuery
    public int size() {
        return customers.size();
    }
}
