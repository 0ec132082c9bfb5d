package io.raftify.docs.outbox;

import io.raftify.annotation.Attempt;
import io.raftify.annotation.LeaderEffect;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.simple.JdbcClient;

class PriceMirror {

    record Row(long item, @Nullable Long cents) {}

    private final Prices prices;
    private final JdbcClient jdbc;

    PriceMirror(Prices prices, JdbcClient jdbc) {
        this.prices = prices;
        this.jdbc = jdbc;
    }

    @LeaderEffect(value = "prices.mirror", concurrency = "8")
    void mirror(String key, Attempt attempt) {
        long item = Long.parseLong(key);
        int written = jdbc.sql("""
                INSERT INTO price_mirror (item, cents, position) VALUES (:item, :cents, :position)
                ON CONFLICT (item) DO UPDATE SET cents = excluded.cents, position = excluded.position
                WHERE price_mirror.position <= excluded.position
                """)
                .param("item", item)
                .param("cents", prices.find(item))
                .param("position", attempt.position())
                .update();
        if (written == 0) {
            throw new IllegalStateException("The row of item " + key + " has a higher position."
                    + " This is harmless once after a change of leader. If it repeats, restore or import first."
                    + " Reset the positions only when the beans hold the tables' data.");
        }
    }

    /** Recovers the changes that a restored cluster has lost. Each call schedules the item's write, also for a tombstone. */
    public void adopt() {
        jdbc.sql("SELECT item, cents FROM price_mirror").query(Row.class).list().forEach(row -> {
            Long cents = row.cents();
            if (cents == null) {
                prices.remove(row.item(), null);
            } else {
                prices.set(row.item(), cents, null);
            }
        });
        prices.backfill(null);
    }
}
