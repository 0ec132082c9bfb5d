package io.raftify.replication.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.codec.CborCommandCodec;
import io.raftify.replication.codec.Codecs;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.model.Signatures;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class ForwardedQueriesTests {

    static final class Status {
        static final Status OPEN = new Status();

        final int rank = 1;
    }

    @Test
    @SuppressWarnings("NullAway") // A request needs only the signature.
    void aQueryIsNotForwardedIfItsConstantWouldBecomeACopy() throws NoSuchMethodException {
        CborFormat format = new CborFormat();
        ForwardedQueries queries =
                new ForwardedQueries(null, new Codecs(new CborCommandCodec(format), List.of()), format);
        ForwardedQueries.Query query = new ForwardedQueries.Query(
                null,
                Signatures.ofQuery("tickets", Tickets.class, Tickets.class.getMethod("count", Status.class)),
                null);

        assertThat(queries.request(query, new Object[] {new Status()})).isNotNull();
        assertThat(queries.request(query, new Object[] {Status.OPEN})).isNull();
    }

    interface Tickets {
        int count(Status status);
    }
}
