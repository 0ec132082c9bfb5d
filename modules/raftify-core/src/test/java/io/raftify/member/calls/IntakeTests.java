package io.raftify.member.calls;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftify.member.consensus.Consensus;
import io.raftify.member.consensus.Outcome;
import io.raftify.member.wire.Entry;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class IntakeTests {

    private static final Entry COMMAND =
            Entry.newBuilder().setCommand(ByteString.copyFromUtf8("pay")).build();
    private static final byte[] NOTE = Priority.mark(Entry.getDefaultInstance());

    private final Deque<Consumer<Outcome>> log = new ArrayDeque<>();
    private final List<Outcome.Kind> outcomes = new ArrayList<>();
    private final Intake intake = new Intake((entry, ended) -> log.add(ended), leaderOfFirstTerm());

    @Test
    void onlyNotesPassWhileTheLeaderDrains() {
        intake.drain(true);
        take(COMMAND.toByteArray());
        take(Priority.mark(COMMAND));
        take(NOTE);
        applyNext();

        assertThat(outcomes).containsExactly(Outcome.Kind.NOT_TAKEN, Outcome.Kind.NOT_TAKEN, Outcome.Kind.RESULT);
    }

    @Test
    void commandThatTheDrainRefusesStillWaits() {
        intake.drain(true);
        assertThat(intake.demand().count().waiting()).isFalse();
        take(COMMAND.toByteArray());

        assertThat(intake.demand().count().waiting()).isTrue();
    }

    private void take(byte[] entry) {
        intake.take(SimulatedLeader.attempt(entry, 0), outcome -> outcomes.add(outcome.kind()));
    }

    private void applyNext() {
        log.remove().accept(Outcome.of(Outcome.Kind.RESULT, ""));
    }

    private static Consensus leaderOfFirstTerm() {
        return (Consensus) Proxy.newProxyInstance(
                Consensus.class.getClassLoader(),
                new Class<?>[] {Consensus.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "storedTerm" -> 1L;
                    case "hasResigned" -> false;
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }
}
