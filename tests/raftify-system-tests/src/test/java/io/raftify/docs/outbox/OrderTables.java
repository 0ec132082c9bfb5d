package io.raftify.docs.outbox;

import io.raftify.annotation.Attempt;
import io.raftify.annotation.LeaderEffect;
import io.raftify.docs.outbox.Tickets.Order;
import io.raftify.docs.outbox.Tickets.Status;
import io.raftify.leadership.LeaderOnly;
import java.util.UUID;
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
        int written = jdbc.sql("""
                INSERT INTO orders (id, event, status, position) VALUES (?, ?, ?, ?)
                ON CONFLICT (id) DO UPDATE SET status = excluded.status, position = excluded.position
                WHERE orders.position <= excluded.position
                """)
                .params(order.id(), order.event(), order.status().name(), attempt.position())
                .update();
        if (written == 0) {
            throw new IllegalStateException("The row of order " + key + " has a higher position."
                    + " This is harmless once after a change of leader. If it repeats, restore or import first."
                    + " Reset the positions only when the beans hold the tables' data.");
        }
        if (order.status() != Status.RESERVED) {
            tickets.written(order.id(), null);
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
