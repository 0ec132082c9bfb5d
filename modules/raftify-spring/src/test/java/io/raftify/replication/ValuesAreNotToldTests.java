package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.commands;
import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.testnode.SingleMemberNode;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.stereotype.Component;
import tools.jackson.databind.node.ArrayNode;

/** What a member says of itself, in its log and in the reason for which it stands still, names no value of a command. */
@ExtendWith(OutputCaptureExtension.class)
class ValuesAreNotToldTests {

    private static final String SECRET = "4929-1234";

    @Test
    void ofACommandThatThisBuildCannotReadTheFieldAndItsTypeAreNamedAndNoValue(CapturedOutput output) {
        byte[] entry = written(Cards.class);

        assertStandsStill(entry, "Card.number cannot be read as int", NumberedCards.class);
        assertStandsStill(entry, "java.lang.IllegalArgumentException", StrictCards.class);
        assertThat(output).doesNotContain(SECRET);
    }

    @Test
    void ofACommandThatAnUpcasterRefusesTheUpcasterIsNamedAndNoValue(CapturedOutput output) {
        byte[] entry = written(Cards.class);

        assertStandsStill(entry, "The upcaster 'refusing' from version 1 failed", LaterCards.class, Refusing.class);
        assertThat(output).doesNotContain(SECRET);
    }

    @Test
    void ofASnapshotThatThisBuildCannotReadTheFieldIsNamedAndNoValueOrKeyAlsoNotInAStackTrace() {
        byte[][] snapshot = new byte[1][];
        context(Cards.class).run(context -> {
            context.getBean(Cards.class).keep(SECRET, new Card(SECRET, "ann"));
            snapshot[0] = context.getBean(SingleMemberNode.class).writeSnapshot();
        });

        for (Class<?> build : new Class<?>[] {NumberedCards.class, StrictCards.class}) {
            context(build).run(context -> {
                Throwable refused = catchThrowable(
                        () -> context.getBean(SingleMemberNode.class).restore(snapshot[0]));
                assertThat(refused).hasMessageContaining("'cards'");
                assertThat(printed(refused)).doesNotContain(SECRET);
            });
        }
    }

    @Test
    void theCallerIsTheOnlyOneWhoIsToldTheValueThatWasRefused(CapturedOutput output) {
        context(StrictCards.class).run(context -> {
            Throwable refused =
                    catchThrowable(() -> context.getBean(StrictCards.class).keep("key", StrictCard.unchecked(SECRET)));

            assertThat(printed(refused)).contains(SECRET);
            assertThat(commands(context.getBean(SingleMemberNode.class))).isEmpty();
        });
        assertThat(output).doesNotContain(SECRET);
    }

    private static byte[] written(Class<?> build) {
        byte[][] entry = new byte[1][];
        context(build).run(context -> {
            context.getBean(Cards.class).keep(SECRET, new Card(SECRET, "ann"));
            entry[0] = context.getBean(SingleMemberNode.class).entries().get(0);
        });
        return entry[0];
    }

    private static void assertStandsStill(byte[] entry, String reason, Class<?>... build) {
        context(build).run(context -> {
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            assertThat(catchThrowable(() -> node.arrives(entry).join())).isNotNull();
            assertThat(node.status().failure()).contains("cards.keep", reason).doesNotContain(SECRET);
        });
    }

    private static String printed(Throwable thrown) {
        StringWriter printed = new StringWriter();
        thrown.printStackTrace(new PrintWriter(printed));
        return printed.toString();
    }

    record Card(String number, String owner) {}

    record NumberedCard(int number, String owner) {}

    record StrictCard(String number, @Nullable String owner) {

        private static boolean lenient;

        StrictCard {
            if (!lenient) {
                throw new IllegalArgumentException(number + " is no number of a card");
            }
        }

        static StrictCard unchecked(String number) {
            lenient = true;
            try {
                return new StrictCard(number, null);
            } finally {
                lenient = false;
            }
        }
    }

    @Component("cards")
    static class Cards {

        @ReplicatedState
        private final Map<String, Card> cards = new HashMap<>();

        @ReplicatedCommand("cards.keep")
        public void keep(@IdempotencyKey String key, Card card) {
            cards.put(key, card);
        }
    }

    @Component("cards")
    static class NumberedCards {

        @ReplicatedState
        private final Map<String, NumberedCard> cards = new HashMap<>();

        @ReplicatedCommand("cards.keep")
        public void keep(@IdempotencyKey String key, NumberedCard card) {
            cards.put(key, card);
        }
    }

    @Component("cards")
    static class StrictCards {

        @ReplicatedState
        private final Map<String, StrictCard> cards = new HashMap<>();

        @ReplicatedCommand("cards.keep")
        public void keep(@IdempotencyKey String key, StrictCard card) {
            cards.put(key, card);
        }
    }

    @Component("cards")
    static class LaterCards {

        @ReplicatedState
        private final Map<String, Card> cards = new HashMap<>();

        @ReplicatedCommand(value = "cards.keep", version = 2)
        public void keep(@IdempotencyKey String key, Card card) {
            cards.put(key, card);
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Refusing {

        @Bean
        CommandUpcaster refusing() {
            return new CommandUpcaster("cards.keep", 1, Refusing::refuse);
        }

        private static ArrayNode refuse(ArrayNode arguments) {
            throw new IllegalStateException("no card for " + arguments);
        }
    }
}
