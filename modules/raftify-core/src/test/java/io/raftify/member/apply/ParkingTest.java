package io.raftify.member.apply;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftify.member.consensus.PeerMessage;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class ParkingTest {

    private static final PeerMessage VOTE = new PeerMessage(PeerMessage.Kind.VOTE, 1, false);
    private static final PeerMessage TAKE_OVER = new PeerMessage(PeerMessage.Kind.TAKE_OVER, 1, false);
    private static final PeerMessage APPEND = new PeerMessage(PeerMessage.Kind.APPEND, 1, true);

    private final Parking parking = new Parking("n1", Duration.ZERO);

    @Test
    void a_parked_member_asks_for_votes_only_while_it_may_and_gives_its_own() {
        assertThat(parking.refusalOfOutgoing(VOTE)).isNull();

        parking.park(7, "the command is not known");

        assertThat(parking.refusalOfOutgoing(VOTE)).contains("parked after index 7: the command is not known");
        assertThat(parking.refusalOfIncoming(VOTE)).isNull();
        assertThat(parking.refusalOfOutgoing(APPEND)).isNull();
        assertThat(parking.refusalOfIncoming(APPEND)).isNull();

        parking.look(false);
        assertThat(parking.refusalOfOutgoing(VOTE)).isNull();
        parking.look(true);
        assertThat(parking.refusalOfOutgoing(VOTE)).isNotNull();
    }

    @Test
    void a_parked_member_does_not_take_over() {
        assertThat(parking.refusalOfIncoming(TAKE_OVER)).isNull();
        parking.park(7, "the command is not known");
        assertThat(parking.refusalOfIncoming(TAKE_OVER)).isNotNull();
    }

    @Test
    void a_state_replaced_by_a_whole_one_ends_it_and_the_leave_to_ask_for_votes() {
        parking.park(7, "the command is not known");
        parking.look(false);

        parking.lift();

        assertThat(parking.parked()).isNull();
        assertThat(parking.refusal()).isNull();
        parking.park(9, "another command is not known");
        assertThat(parking.refusalOfOutgoing(VOTE)).contains("parked after index 9");
    }

    @Test
    void what_it_waits_for_is_said_once_however_often_it_is_met() {
        Logger logger = (Logger) LoggerFactory.getLogger(Parking.class);
        ListAppender<ILoggingEvent> said = new ListAppender<>();
        said.start();
        logger.addAppender(said);
        try {
            parking.park(7, "one command is not known");
            parking.park(7, "one command is not known");
            parking.park(7, "another command is not known");
        } finally {
            logger.detachAppender(said);
        }

        assertThat(said.list)
                .extracting(event -> event.getArgumentArray()[1])
                .containsExactly("one command is not known", "another command is not known");
    }
}
