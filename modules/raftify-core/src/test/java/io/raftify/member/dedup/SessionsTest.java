package io.raftify.member.dedup;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.member.consensus.Outcome;
import io.raftify.member.dedup.Sessions.Standing;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class SessionsTest {

    private static final long DAY = Sessions.KEPT.toMillis();

    private final Sessions sessions = new Sessions();

    /** Of the entry that is applied. */
    private long index = 100;

    /** In a session that began at an index and has no other name. */
    private static CommandId id(long since, long sequence) {
        return new CommandId(new CommandId.Session(since, 0), sequence);
    }

    private static Outcome result(int size) {
        return Outcome.result(new byte[size]);
    }

    private Standing standing(CommandId id, long now) {
        return sessions.standing(id, ++index, now);
    }

    private void apply(Sessions to, CommandId id, Outcome outcome, long answeredBelow) {
        assertThat(to.standing(id, ++index, 0)).isEqualTo(Standing.NEW);
        to.keep(id, outcome, answeredBelow);
    }

    private void apply(CommandId id, Outcome outcome) {
        apply(sessions, id, outcome, 0);
    }

    @Test
    void a_command_is_new_until_its_outcome_is_kept_and_then_it_is_over() {
        Outcome outcome = result(3);
        apply(id(7, 1), outcome);

        assertThat(standing(id(7, 1), 0)).isEqualTo(Standing.OVER);
        assertThat(sessions.outcome(id(7, 1))).isEqualTo(outcome);
        assertThat(standing(id(7, 2), 0)).isEqualTo(Standing.NEW);
    }

    @Test
    void an_answered_outcome_is_forgotten_and_one_that_is_not_stays() {
        apply(id(7, 1), result(3));
        apply(id(7, 2), result(3));
        apply(sessions, id(7, 3), result(3), 3);

        assertThat(standing(id(7, 2), 0)).isEqualTo(Standing.FORGOTTEN);
        assertThat(standing(id(7, 3), 0)).isEqualTo(Standing.OVER);
        assertThat(sessions.bytes()).isEqualTo(3);
    }

    @Test
    void a_session_is_kept_for_a_day_after_its_last_sign_of_life_and_not_longer() {
        apply(id(7, 1), result(3));
        assertThat(standing(id(7, 1), DAY / 2)).isEqualTo(Standing.OVER);

        sessions.expire(DAY + DAY / 2);
        assertThat(standing(id(7, 1), DAY / 2)).isEqualTo(Standing.OVER);

        sessions.expire(DAY + DAY / 2 + 1);
        assertThat(standing(id(7, 1), DAY / 2)).isEqualTo(Standing.FORGOTTEN);
        assertThat(sessions.bytes()).isZero();
    }

    /** Nothing of it is known any more, not even that it was there. */
    @Test
    void no_command_of_a_forgotten_session_is_new_again_and_those_of_sessions_that_began_later_are() {
        apply(id(7, 1), result(3));
        long lastUsed = index;
        sessions.expire(DAY + 1);
        assertThat(sessions.size()).isZero();

        assertThat(standing(id(7, 1), DAY)).isEqualTo(Standing.FORGOTTEN);
        assertThat(standing(id(7, 2), DAY)).as("it may have been, too").isEqualTo(Standing.FORGOTTEN);
        assertThat(standing(id(lastUsed - 1, 1), DAY)).isEqualTo(Standing.FORGOTTEN);
        assertThat(standing(id(lastUsed, 1), DAY)).isEqualTo(Standing.NEW);
    }

    @Test
    void the_session_that_was_not_used_for_longest_makes_room_for_a_new_one() {
        standing(id(7, 1), 0);
        for (int i = 1; i < Sessions.MOST_SESSIONS; i++) {
            standing(new CommandId(new CommandId.Session(7, i), 1), 0);
        }
        assertThat(standing(id(7, 1), 0)).isEqualTo(Standing.NEW);

        assertThat(standing(id(index, 1), 0)).isEqualTo(Standing.NEW);

        assertThat(sessions.size()).isEqualTo(Sessions.MOST_SESSIONS);
        assertThat(standing(id(7, 1), 0)).isEqualTo(Standing.NEW);
        assertThat(standing(new CommandId(new CommandId.Session(7, 1), 1), 0)).isEqualTo(Standing.FORGOTTEN);
    }

    /** The length of an outcome is not in the log: messages of exceptions differ between Java versions. */
    @Test
    void what_is_known_of_a_command_does_not_depend_on_how_long_outcomes_are() {
        Sessions others = new Sessions();
        for (Sessions each : List.of(sessions, others)) {
            int size = each == others ? 1 << 20 : 10;
            for (int session = 1; session <= 12; session++) {
                for (int sequence = 1; sequence <= 10; sequence++) {
                    apply(each, id(session, sequence), result(size), 0);
                }
            }
            assertThat(each.bytes()).isLessThanOrEqualTo(Sessions.MOST_BYTES);
        }

        assertThat(others.size()).isEqualTo(sessions.size());
        for (int session = 1; session <= 12; session++) {
            for (int sequence = 1; sequence <= 11; sequence++) {
                CommandId id = id(session, sequence);
                assertThat(others.standing(id, ++index, 0)).isEqualTo(sessions.standing(id, index, 0));
            }
        }
    }

    @Test
    void outcomes_take_no_more_than_their_limit_and_the_newest_stay() {
        int size = 1 << 20;
        for (int sequence = 1; sequence <= 20; sequence++) {
            apply(id(7, sequence), result(size));
        }

        assertThat(sessions.bytes()).isLessThanOrEqualTo(Sessions.MOST_BYTES_OF_ONE);
        assertThat(sessions.outcome(id(7, 20)).result()).hasSize(size);
        assertThat(standing(id(7, 1), 0)).isEqualTo(Standing.OVER);
        assertThat(sessions.outcome(id(7, 1)).kind()).isEqualTo(Outcome.Kind.NOT_KEPT);

        for (int other = 11; other <= 22; other++) {
            for (int sequence = 1; sequence <= 7; sequence++) {
                apply(id(other, sequence), result(size));
            }
        }
        assertThat(sessions.bytes()).isLessThanOrEqualTo(Sessions.MOST_BYTES);
        assertThat(sessions.outcome(id(22, 7)).result()).hasSize(size);
        assertThat(standing(id(7, 20), 0)).isEqualTo(Standing.OVER);
        assertThat(sessions.outcome(id(7, 20)).kind()).isEqualTo(Outcome.Kind.NOT_KEPT);
    }

    /** In whichever session they are, however short their outcomes. */
    @Test
    void so_many_commands_are_known_and_then_the_session_that_was_not_used_for_longest_is_forgotten() {
        Outcome shortest = result(0);
        int sessionsOfThem = Sessions.MOST_OUTCOMES / Sessions.MOST_OUTCOMES_OF_ONE;
        for (int session = 1; session <= sessionsOfThem; session++) {
            for (int sequence = 1; sequence <= Sessions.MOST_OUTCOMES_OF_ONE; sequence++) {
                sessions.standing(id(session, sequence), ++index, 0);
                sessions.keep(id(session, sequence), shortest, 0);
            }
        }
        assertThat(standing(id(1, 1), 0)).isEqualTo(Standing.OVER);
        apply(id(1, Sessions.MOST_OUTCOMES_OF_ONE + 1), shortest);
        assertThat(standing(id(1, 1), 0)).isEqualTo(Standing.FORGOTTEN);
        assertThat(standing(id(1, 2), 0)).isEqualTo(Standing.OVER);

        apply(id(index, 1), shortest);

        assertThat(standing(id(2, 1), 0)).isEqualTo(Standing.FORGOTTEN);
        assertThat(standing(id(3, 1), 0)).isEqualTo(Standing.OVER);
        assertThat(standing(id(1, 2), 0)).isEqualTo(Standing.OVER);
    }

    @Test
    void a_restored_table_knows_the_same_and_forgets_in_the_same_order() throws IOException {
        apply(id(6, 1), result(1));
        sessions.expire(DAY + 1);
        assertThat(standing(id(index, 1), DAY)).isEqualTo(Standing.NEW);
        CommandId first = id(index - 1, 1);
        sessions.keep(first, result(3), 0);
        CommandId second = id(index, 4);
        assertThat(standing(second, DAY + 5)).isEqualTo(Standing.NEW);
        sessions.keep(second, result(5), 3);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        sessions.write(new DataOutputStream(bytes));
        Sessions restored = Sessions.read(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));

        for (Sessions each : List.of(sessions, restored)) {
            assertThat(each.size()).isEqualTo(2);
            assertThat(each.bytes()).isEqualTo(8);
            assertThat(each.outcome(second).result()).hasSize(5);
            assertThat(each.standing(id(6, 1), index + 1, DAY))
                    .as("forgotten before the snapshot")
                    .isEqualTo(Standing.FORGOTTEN);
            each.expire(2 * DAY + 1);
            assertThat(each.size())
                    .as("the first was used for the last time a day ago")
                    .isEqualTo(1);
            assertThat(each.standing(first, index + 1, 2 * DAY)).isEqualTo(Standing.FORGOTTEN);
            assertThat(each.standing(id(6, 1), index + 1, 2 * DAY)).isEqualTo(Standing.FORGOTTEN);
            assertThat(each.standing(new CommandId(second.session(), 2), index + 1, 2 * DAY))
                    .isEqualTo(Standing.FORGOTTEN);
            assertThat(each.standing(new CommandId(second.session(), 3), index + 1, 2 * DAY))
                    .isEqualTo(Standing.NEW);
            assertThat(each.standing(second, index + 1, 2 * DAY)).isEqualTo(Standing.OVER);
        }
    }
}
