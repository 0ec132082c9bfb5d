package io.raftify.benchmarks.shop.app;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** An order, as an argument, a result and a stored value. */
public record Order(UUID id, int customer, Instant created, Status status, Address address, List<Line> lines) {

    public enum Status {
        OPEN,
        EXPIRED
    }

    public record Address(String street, @Nullable String apartment, String city, String postalCode) {}

    public record Line(int item, String title, int quantity, BigDecimal price) {}

    public Order {
        lines = List.copyOf(lines);
    }

    public BigDecimal amount() {
        BigDecimal amount = BigDecimal.ZERO;
        for (Line line : lines) {
            amount = amount.add(line.price().multiply(BigDecimal.valueOf(line.quantity())));
        }
        return amount;
    }

    Order expired() {
        return new Order(id, customer, created, Status.EXPIRED, address, lines);
    }
}
