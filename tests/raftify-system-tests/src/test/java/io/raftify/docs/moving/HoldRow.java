package io.raftify.docs.moving;

import io.raftify.docs.moving.Hold.Status;
import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

@Entity
@Table(name = "hold")
class HoldRow {

    @Id
    long id;

    String reference = "";
    long account;
    long cents;
    Instant deadline = Instant.EPOCH;

    @Enumerated(EnumType.STRING)
    Status status = Status.LOST;

    long position;

    HoldRow() {}

    HoldRow(long id) {
        this.id = id;
    }

    /** Without a hold, the row becomes a tombstone. */
    void set(@Nullable Hold hold, long newPosition) {
        position = newPosition;
        status = hold == null ? Status.LOST : hold.status();
        if (hold != null) {
            reference = hold.reference();
            account = hold.account();
            cents = hold.cents();
            deadline = hold.deadline();
        }
    }

    Hold toHold() {
        return new Hold(id, reference, account, cents, deadline, status);
    }
}
