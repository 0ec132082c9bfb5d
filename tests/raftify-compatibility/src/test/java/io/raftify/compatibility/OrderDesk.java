package io.raftify.compatibility;

import io.raftify.replication.PendingTimers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Places {@link Orders} and shows their timers and effects, on both a release and this version. */
@RestController
class OrderDesk {

    static final List<String> OPTIONS = List.of(
            "--spring.main.sources="
                    + Stream.of(Orders.class, Courier.class, OrderDesk.class)
                            .map(Class::getName)
                            .collect(Collectors.joining(",")),
            "--raftify.proposal.timeout=30s",
            "--raftify.read.timeout=30s");

    /** A pending row; {@code due} is in milliseconds since the epoch. */
    record Row(long due, long index) {}

    /** The orders, and the pending rows of each task, by key. */
    record View(
            Map<String, Orders.Order> orders, Map<String, Row> timers, Map<String, Row> effects, Set<String> failed) {}

    private final Orders orders;
    private final Courier courier;
    private final PendingTimers timers;

    OrderDesk(Orders orders, Courier courier, PendingTimers timers) {
        this.orders = orders;
        this.courier = courier;
        this.timers = timers;
    }

    /** Places orders that expire one after the other. Safe to repeat. */
    @PostMapping("/orders/{prefix}/{count}/{stepSeconds}")
    int place(@PathVariable String prefix, @PathVariable int count, @PathVariable long stepSeconds) {
        for (int i = 1; i <= count; i++) {
            String key = prefix + "-größe-" + i;
            orders.place(key, key, Duration.ofSeconds(stepSeconds * i), null);
        }
        return count;
    }

    /** The rows are read after the orders, so a timer that fires in between is in neither. */
    @GetMapping("/orders")
    View view() {
        return new View(orders.all(), rows("orders.expire"), rows("orders.deliver"), courier.failedAttempts());
    }

    private Map<String, Row> rows(String task) {
        return timers.earliest(task, PendingTimers.MAX_LISTED).stream()
                .collect(Collectors.toMap(
                        PendingTimers.Row::key, row -> new Row(row.due().toEpochMilli(), row.index())));
    }
}
