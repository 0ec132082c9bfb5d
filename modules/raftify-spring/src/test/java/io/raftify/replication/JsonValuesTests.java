package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Year;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import org.assertj.core.api.ThrowingConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

/** Remote calls do not drop or alter values silently. */
@NullMarked
@ExtendWith(OutputCaptureExtension.class)
class JsonValuesTests {

    static class Base {
        private long cents;
    }

    static class Payment extends Base {
        private @Nullable String payerName;
        private transient int cached = 1;

        @JsonIgnore
        private int internal;

        @Override
        public String toString() {
            return payerName + " " + ((Base) this).cents + " " + cached + " " + internal;
        }
    }

    static class User {
        private @Nullable String name;
        private String passwordHash = "secret";

        public @Nullable String getName() {
            return name;
        }

        boolean hasPassword() {
            return !passwordHash.isEmpty();
        }
    }

    static class Filter {
        private final long minimum = Long.parseLong("0");

        public long getMinimum() {
            return minimum;
        }
    }

    static class Account {
        public String name = "";
        private boolean isActive;

        public boolean isActive() {
            return isActive;
        }
    }

    static class Tip {
        private long cents;

        Tip() {}

        Tip(long cents) {
            this.cents = cents;
        }
    }

    @SuppressWarnings("ArrayRecordComponent")
    record Scalars(
            @Nullable Byte tiny,
            @Nullable Boolean flag,
            @Nullable Float single,
            @Nullable Double wide,
            float @Nullable [] singles,
            @Nullable OptionalDouble maybe,
            @Nullable OptionalInt count,
            @Nullable Year year,
            @Nullable LocalDate day,
            @Nullable LocalTime time,
            @Nullable OffsetDateTime at,
            @Nullable Map<Integer, Map<Integer, String>> byNumber,
            @Nullable Map<Byte, String> byByte,
            @Nullable Map<String, String> byName) {}

    static class Bank {

        @ReplicatedState
        private long balance;

        @ReplicatedCommand("pay")
        public Payment pay(Payment payment) {
            balance += ((Base) payment).cents;
            return payment;
        }

        @ReplicatedCommand("register")
        public User register(User user) {
            return user;
        }

        @ReplicatedQuery
        public long balance() {
            return balance;
        }

        @ReplicatedQuery
        public List<Payment> echo(List<Payment> payments) {
            return payments;
        }

        @ReplicatedQuery
        public long minimum(Filter filter) {
            return filter.getMinimum();
        }

        @ReplicatedQuery
        public Account account(Account account) {
            return account;
        }

        @ReplicatedQuery
        public long tip(Tip tip) {
            return tip.cents;
        }

        @ReplicatedQuery
        public Scalars scalars(Scalars scalars) {
            return scalars;
        }

        @ReplicatedQuery
        public ZonedDateTime zoned(ZonedDateTime time) {
            return time;
        }
    }

    @Test
    void aClassWithOnlyPrivateFieldsIsMappedByThem() {
        call(new JsonMapper(), calls -> {
            assertThat(calls.command("pay", "[{\"cents\":700}]", "")).isEqualTo("{\"cents\":700,\"payerName\":null}");
            assertThat(calls.query(query("balance"), "")).isEqualTo("700");
            assertThat(calls.query(query("tip"), "[{\"cents\":5}]")).isEqualTo("5");
            assertThat(calls.query(query("tip"), "[5]")).isEqualTo("5");
        });
        JsonMapper snakeCase = JsonMapper.builder()
                .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                .build();
        String payments = "[{\"cents\":1,\"payer_name\":\"ann\"}]";
        call(
                snakeCase,
                calls -> assertThat(calls.query(query("echo"), "[" + payments + "]"))
                        .isEqualTo(payments));
    }

    @Test
    void aBooleanFieldThatIsNamedLikeItsGetterIsSentAndNotDropped(CapturedOutput output) {
        call(new JsonMapper(), calls -> {
            assertThat(calls.query(query("account"), "[{\"name\":\"ann\"}]")).contains("\"active\":false");
            assertThat(output).doesNotContain("omit the fields");
            assertThatThrownBy(() -> calls.query(query("account"), "[{\"active\":true}]"))
                    .hasMessageContaining("'active' of Account cannot be set");
        });
    }

    @Test
    void aFieldWithoutAGetterBesideOthersIsNeitherExposedNorDroppedSilently(CapturedOutput output) {
        call(new JsonMapper(), calls -> {
            assertThat(calls.command("register", "[{\"name\":\"ann\"}]", "")).isEqualTo("{\"name\":\"ann\"}");
            assertThat(output).contains("omit the fields [passwordHash] of " + User.class.getName());
            assertThatThrownBy(() -> calls.command("register", "[{\"name\":\"ann\",\"passwordHash\":\"x\"}]", ""))
                    .isInstanceOf(UnsupportedArgumentException.class)
                    .hasMessageContaining("'passwordHash' of User cannot be set");
            assertThatThrownBy(() -> calls.query(query("minimum"), "[{\"minimum\":5}]"))
                    .isInstanceOf(UnsupportedArgumentException.class)
                    .hasMessageContaining("minimum");
        });
    }

    @Test
    void aValueThatWouldChangeIsRejected() {
        List<String> fields = List.of(
                "\"tiny\":200",
                "\"tiny\":\"200\"",
                "\"flag\":2",
                "\"single\":16777217",
                "\"single\":1e39",
                "\"single\":1e-50",
                "\"wide\":9007199254740993",
                "\"wide\":\"9007199254740993\"",
                "\"wide\":-1e400",
                "\"singles\":[1,16777217]",
                "\"maybe\":1e400",
                "\"count\":2.5",
                "\"count\":4294967297",
                "\"year\":2026.5",
                "\"day\":\"2026-02-28T23:30:00\"",
                "\"time\":\"2026-02-28T23:30:00\"",
                "\"byNumber\":{\"1\":{},\"01\":{}}",
                "\"byByte\":{\"200\":\"a\"}",
                "\"byName\":{\"a\":\"1\",\"a\":\"2\"}",
                "\"tiny\":1,\"tiny\":2");
        call(
                new JsonMapper(),
                calls -> assertThat(fields)
                        .allSatisfy(
                                field -> assertThatThrownBy(() -> calls.query(query("scalars"), "[{" + field + "}]"))
                                        .isInstanceOf(UnsupportedArgumentException.class)
                                        .hasMessageContaining(field.split("\"", -1)[1])));
    }

    @Test
    void aValueThatKeepsItsMeaningIsAccepted() {
        Map<String, String> fields = Map.of(
                "\"tiny\":-128", "\"tiny\":-128",
                "\"flag\":1", "\"flag\":true",
                "\"single\":0.30000000000000004", "\"single\":0.3",
                "\"wide\":123456789012345680000", "\"wide\":1.2345678901234568E20",
                "\"wide\":0e5", "\"wide\":0.0",
                "\"singles\":[1,\"NaN\"]", "\"singles\":[1.0,\"NaN\"]",
                "\"day\":\"2026-02-28T00:00:00.000Z\"", "\"day\":\"2026-02-28\"",
                "\"at\":\"2026-02-28T23:30:00-05:00\"", "\"at\":\"2026-02-28T23:30:00-05:00\"",
                "\"byNumber\":{\"1\":{\"1\":\"a\"},\"2\":{\"1\":\"b\"}}", "{\"1\":{\"1\":\"a\"},\"2\":{\"1\":\"b\"}}");
        call(
                new JsonMapper(),
                calls -> assertThat(fields.entrySet()).allSatisfy((ThrowingConsumer<Map.Entry<String, String>>)
                        field -> assertThat(calls.query(query("scalars"), "[{" + field.getKey() + "}]"))
                                .contains(field.getValue())));
    }

    @Test
    void theOmittedZoneOfAResultIsReported(CapturedOutput output) {
        call(
                new JsonMapper(),
                calls -> assertThat(calls.query(query("zoned"), "[\"2026-02-28T12:00:00+09:00[Asia/Tokyo]\"]"))
                        .isEqualTo("\"2026-02-28T12:00:00+09:00\""));
        assertThat(output).contains("write-dates-with-zone-id=true");
    }

    private static String query(String method) {
        return "jsonValuesTests.Bank." + method;
    }

    private static void call(JsonMapper application, ThrowingConsumer<JsonCaller> test) {
        context(Bank.class)
                .run(context ->
                        test.accept(new JsonCaller(context, application)));
    }
}
