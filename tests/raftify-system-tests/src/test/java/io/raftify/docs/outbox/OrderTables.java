package io.raftify.docs.outbox;

import io.raftify.annotation.Attempt;
import io.raftify.annotation.LeaderEffect;
import io.raftify.docs.outbox.Tickets.Order;
import io.raftify.docs.outbox.Tickets.Status;
import io.raftify.leadership.LeaderOnly;
import java.util.UUID;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.annotation.Scheduled;

/** Connects {@link Tickets} with the tables of database.md, in both directions. */
class OrderTables {

    record Release(UUID id, long event, int tickets) {}

    private final Tickets tickets;
    private final JdbcClient jdbc;

    OrderTables(Tickets tickets, JdbcClient jdbc) {
        this.tickets = tickets;
        this.jdbc = jdbc;
    }

    @LeaderEffect("orders.write")
    void write(String key, Attempt attempt) {
        Order order = tickets.find(Long.parseLong(key));
        if (order == null) {
            return;
        }
        int updated = jdbc.sql("UPDATE orders SET status = ?, position = ? WHERE id = ? AND position <= ?")
                .params(order.status().name(), attempt.position(), order.id(), attempt.position())
                .update();
        if (updated == 0) {
            insert(order, attempt.position());
        }
        if (order.status() != Status.RESERVED) {
            tickets.written(order.id(), null);
        }
    }

    private void insert(Order order, long position) {
        try {
            jdbc.sql("INSERT INTO orders (id, event, status, position) VALUES (?, ?, ?, ?)")
                    .params(order.id(), order.event(), order.status().name(), position)
                    .update();
        } catch (DuplicateKeyException newer) {
            throw new IllegalStateException("The row of order " + order.id() + " has a higher position."
                    + " This is harmless once after a change of leader. If it repeats, restore or import first."
                    + " Reset the positions only when the beans hold the tables' data.");
        }
    }

    @LeaderOnly
    @Scheduled(fixedDelay = 500)
    public void relay() {
        for (Release row :
                jdbc.sql("SELECT * FROM releases").query(Release.class).list()) {
            tickets.release(row.id(), row.event(), row.tickets());
            jdbc.sql("DELETE FROM releases WHERE id = ?").param(row.id()).update();
        }
    }

    public void rebuild() {
        jdbc.sql("SELECT id, event, status FROM orders ORDER BY id")
                .query(Order.class)
                .list()
                .forEach(row -> tickets.adopt(row, null));
        tickets.writeAgain(null);
    }
}
