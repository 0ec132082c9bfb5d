package io.raftify.benchmarks.shop.app;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The data of an {@link Order} in mutable classes, like those of an entity. */
@SuppressWarnings("NullAway.Init") // The fields are set after construction, as those of an entity are.
public class MutableOrder {

    static class Address {
        String street;

        @Nullable String apartment;

        String city;
        String postalCode;
    }

    static class Line {
        int item;
        String title;
        int quantity;
        BigDecimal price;
    }

    UUID id;
    int customer;
    Instant created;
    Order.Status status;
    Address address = new Address();
    List<Line> lines = new ArrayList<>();

    public static MutableOrder of(Order order) {
        MutableOrder copy = new MutableOrder();
        copy.id = order.id();
        copy.customer = order.customer();
        copy.created = order.created();
        copy.status = order.status();
        copy.address.street = order.address().street();
        copy.address.apartment = order.address().apartment();
        copy.address.city = order.address().city();
        copy.address.postalCode = order.address().postalCode();
        for (Order.Line line : order.lines()) {
            Line copied = new Line();
            copied.item = line.item();
            copied.title = line.title();
            copied.quantity = line.quantity();
            copied.price = line.price();
            copy.lines.add(copied);
        }
        return copy;
    }

    public Order toRecord() {
        return new Order(
                id,
                customer,
                created,
                status,
                new Order.Address(address.street, address.apartment, address.city, address.postalCode),
                lines.stream()
                        .map(line -> new Order.Line(line.item, line.title, line.quantity, line.price))
                        .toList());
    }
}
