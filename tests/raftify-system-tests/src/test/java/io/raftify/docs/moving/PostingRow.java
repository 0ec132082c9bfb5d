package io.raftify.docs.moving;

import io.raftify.docs.moving.Posting.Kind;
import io.raftify.replication.journal.Journal.Position;
import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The columns of the journal are null in the rows of the old version. */
@Entity
@Table(name = "posting")
class PostingRow {

    @Id
    @GeneratedValue(strategy = GenerationType.IDENTITY)
    long id;

    @Enumerated(EnumType.STRING)
    Kind kind = Kind.HOLD;

    long account;
    long cents;

    @Nullable Long hold;

    String reference = "";
    Instant time = Instant.EPOCH;

    @Nullable Long number;

    @Nullable String position;

    PostingRow() {}

    PostingRow(Posting posting, Position at) {
        kind = posting.kind();
        account = posting.account();
        cents = posting.cents();
        hold = posting.hold() == 0 ? null : posting.hold();
        reference = posting.reference();
        time = posting.time();
        number = at.number();
        position = at.toString();
    }

    Posting toPosting() {
        return new Posting(kind, account, cents, hold == null ? 0 : hold, reference, time);
    }

    Position at() {
        return Position.parse(Objects.requireNonNull(position));
    }
}
