package io.raftify.docs.moving;

import io.raftify.docs.moving.Posting.Kind;
import io.raftify.replication.journal.Journal.Entry;
import io.raftify.replication.journal.Journal.Position;
import jakarta.persistence.Column;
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
    long hold;
    String reference = "";
    Instant time = Instant.EPOCH;

    @Nullable Long number;

    @Nullable String position;

    @Column(name = "ends_command")
    @Nullable Boolean endsCommand;

    PostingRow() {}

    PostingRow(Entry<Posting> entry) {
        Posting posting = entry.value();
        kind = posting.kind();
        account = posting.account();
        cents = posting.cents();
        hold = posting.hold();
        reference = posting.reference();
        time = posting.time();
        number = entry.position().number();
        position = entry.position().toString();
        endsCommand = entry.endsCommand();
    }

    Posting toPosting() {
        return new Posting(kind, account, cents, hold, reference, time);
    }

    Position at() {
        return Position.parse(Objects.requireNonNull(position));
    }
}
