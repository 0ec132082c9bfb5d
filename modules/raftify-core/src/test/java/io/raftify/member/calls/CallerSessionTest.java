package io.raftify.member.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.member.dedup.CommandId;
import org.junit.jupiter.api.Test;

class CallerSessionTest {

    private final CallerSession session = new CallerSession(new CommandId.Session(7, 1));

    /** Members forget at once what they are told was answered. */
    @Test
    void no_command_that_waits_for_its_answer_is_called_answered_nor_any_after_it() {
        CommandId first = session.begin().id();
        CommandId second = session.begin().id();
        assertThat(session.begin().answeredBelow()).isEqualTo(1);

        session.answered(second);
        assertThat(session.begin().answeredBelow()).isEqualTo(1);

        session.answered(first);
        assertThat(session.begin().answeredBelow()).isEqualTo(3);
    }
}
