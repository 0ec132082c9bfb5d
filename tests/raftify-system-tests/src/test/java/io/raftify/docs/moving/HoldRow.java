package io.raftify.docs.moving;

import io.raftify.docs.moving.Hold.Status;
import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.time.Instant;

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
    Status status = Status.OPEN;

    HoldRow() {}

    HoldRow(Hold hold) {
        id = hold.id();
        reference = hold.reference();
        account = hold.account();
        cents = hold.cents();
        deadline = hold.deadline();
        status = hold.status();
    }

    Hold toHold() {
        return new Hold(id, reference, account, cents, deadline, status);
    }
}
