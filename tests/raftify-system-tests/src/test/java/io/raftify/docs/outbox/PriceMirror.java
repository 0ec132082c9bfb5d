package io.raftify.docs.outbox;

import io.raftify.annotation.Attempt;
import io.raftify.annotation.LeaderEffect;
import org.springframework.jdbc.core.simple.JdbcClient;

class PriceMirror {

    private final Prices prices;
    private final JdbcClient jdbc;

    PriceMirror(Prices prices, JdbcClient jdbc) {
        this.prices = prices;
        this.jdbc = jdbc;
    }

    @LeaderEffect(value = "prices.mirror", concurrency = "8")
    void mirror(String key, Attempt attempt) {
        long item = Long.parseLong(key);
        jdbc.sql("""
                INSERT INTO price_mirror (item, cents, position) VALUES (:item, :cents, :position)
                ON CONFLICT (item) DO UPDATE SET cents = excluded.cents, position = excluded.position
                WHERE price_mirror.position < excluded.position
                """)
                .param("item", item)
                .param("cents", prices.find(item))
                .param("position", attempt.position())
                .update();
    }
}
