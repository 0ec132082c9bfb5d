package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.commands;
import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.admission.CommandAdmission;
import io.raftify.replication.upgrade.PeerNames;
import io.raftify.replication.wire.CommandEnvelope;
import io.raftify.testnode.SingleMemberNode;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Currency;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;

/** Members whose Java runtimes do not know the same time zones and currencies. */
class OtherJavaTests {

    private static final ZonedDateTime IN_TOKYO = ZonedDateTime.parse("2026-07-01T09:00+09:00[Asia/Tokyo]");
    private static final ZonedDateTime IN_PARIS = ZonedDateTime.parse("2026-07-01T09:00+02:00[Europe/Paris]");

    @Test
    void aZoneOrCurrencyThatAnotherMemberLacksIsRefusedAtTheCallerAndEveryOtherIsTaken() {
        context(Diary.class).run(context -> {
            Diary diary = context.getBean(Diary.class);
            lacksOnN2(context, "Asia/Tokyo", "JPY");

            for (Appointment refused : List.of(
                    new Appointment(IN_TOKYO, Map.of(), null),
                    new Appointment(IN_PARIS, Map.of(ZoneId.of("Asia/Tokyo"), "there"), null),
                    new Appointment(IN_PARIS, Map.of(), Currency.getInstance("JPY")))) {
                assertThatExceptionOfType(UnsupportedCommandException.class)
                        .isThrownBy(() -> diary.note(refused, ""))
                        .withMessageContaining("which the Java runtime of n2 does not know")
                        .satisfies(thrown -> assertThat(thrown.lacking()).containsExactly("n2"));
            }
            assertThat(commands(context.getBean(SingleMemberNode.class))).isEmpty();

            assertThat(diary.note(new Appointment(IN_PARIS, Map.of(), Currency.getInstance("EUR")), "in Asia/Tokyo"))
                    .isEqualTo(1);
            assertThat(diary.say("Asia/Tokyo"))
                    .as("a text is a text on every member")
                    .isEqualTo("Asia/Tokyo");

            lacksOnN2(context);
            assertThat(diary.note(new Appointment(IN_TOKYO, Map.of(), null), ""))
                    .isEqualTo(2);
        });
    }

    @Test
    void aMemberThatMeetsOneItDoesNotKnowSaysThatItsJavaIsToBlameAndNotTheApplication() {
        byte[][] entry = new byte[1][];
        context(Diary.class).run(context -> {
            context.getBean(Diary.class).note(new Appointment(IN_TOKYO, Map.of(), null), "");
            CommandEnvelope written =
                    commands(context.getBean(SingleMemberNode.class)).get(0);
            // As if it came from a JDK in which there is a town of that name.
            String payload = written.getPayload().toString(StandardCharsets.ISO_8859_1);
            ByteString elsewhere =
                    ByteString.copyFrom(payload.replace("Asia/Tokyo", "Asia/Tokio"), StandardCharsets.ISO_8859_1);
            entry[0] = written.toBuilder().setPayload(elsewhere).build().toByteArray();
        });

        context(Diary.class).run(context -> {
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            assertThat(catchThrowable(() -> node.arrives(entry[0]).join())).isNotNull();
            assertThat(node.status().failure())
                    .contains("Appointment.begin names a time zone or a currency that this Java runtime does not know")
                    .contains("with the JDK and the time-zone data of the others")
                    .doesNotContain("Deploy here");
        });
    }

    private static void lacksOnN2(AssertableApplicationContext context, String... names) {
        SortedMap<String, String> there = CommandAdmission.javaNames();
        there.keySet().removeAll(List.of(names));
        SingleMemberNode node = context.getBean(SingleMemberNode.class);
        node.announcedBy("n2", CommandAdmission.BUILD, node.announced("n1", CommandAdmission.BUILD));
        node.announcedBy("n2", CommandAdmission.JAVA, PeerNames.toBytes(there));
        node.seenAs(TestStatus.with(true, List.of(TestStatus.peer("n2", true))));
    }

    record Appointment(
            ZonedDateTime begin,
            Map<ZoneId, String> elsewhere,
            @Nullable Currency currency) {}

    static class Diary {

        @ReplicatedState
        private final List<Appointment> appointments = new ArrayList<>();

        @ReplicatedCommand("diary.note")
        public int note(Appointment appointment, String remark) {
            appointments.add(appointment);
            return appointments.size();
        }

        @ReplicatedCommand("diary.say")
        public String say(String text) {
            return text;
        }
    }
}
