package io.raftify.docs.outbox;

import io.raftify.annotation.Attempt;
import io.raftify.annotation.LeaderEffect;
import org.springframework.jdbc.core.simple.JdbcClient;

class EventSender {

    private final Outbox outbox;
    private final JdbcClient jdbc;

    EventSender(Outbox outbox, JdbcClient jdbc) {
        this.outbox = outbox;
        this.jdbc = jdbc;
    }

    @LeaderEffect(value = "outbox.send", ordered = true)
    void send(String key, Attempt attempt) {
        long number = Long.parseLong(key);
        String payload = outbox.payload(number);
        if (payload == null) {
            return; // An earlier attempt has delivered it.
        }
        jdbc.sql("""
                WITH accepted AS (
                    INSERT INTO inbox (sender, position) VALUES ('shop', :position)
                    ON CONFLICT (sender) DO UPDATE SET position = excluded.position
                    WHERE inbox.position < excluded.position
                    RETURNING position)
                INSERT INTO events (payload) SELECT :payload FROM accepted
                """)
                .param("position", attempt.position())
                .param("payload", payload)
                .update();
        outbox.sent(number);
    }
}
