package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.raftify.annotation.Formerly;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.springframework.util.function.ThrowingConsumer;
import tools.jackson.databind.json.JsonMapper;

/** Sealed types in the JSON of remote calls. */
@NullMarked
class SealedJsonTests {

    sealed interface Payment {}

    record Card(BigDecimal limit) implements Payment {}

    @Formerly("Wire")
    record Transfer(BigDecimal limit) implements Payment {}

    record Free() implements Payment {}

    record Split(List<Payment> parts) implements Payment {}

    enum Cash implements Payment {
        COINS,
        NOTES {}
    }

    sealed interface Result<T> {}

    record Ok<T>(T value) implements Result<T> {}

    sealed interface Signal {}

    enum Light implements Signal {
        RED {}
    }

    enum Flag implements Signal {
        RED
    }

    @Formerly("Plain")
    sealed interface Grown {}

    record Plain(int size) implements Grown {}

    record Fancy(int size) implements Grown {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
    @JsonSubTypes(@JsonSubTypes.Type(value = Own.class, name = "own"))
    sealed interface Annotated {}

    record Own(int size) implements Annotated {}

    static class Echo {

        @ReplicatedState
        int unused;

        @ReplicatedCommand("payment")
        public Payment payment(Payment value) {
            return value;
        }

        @ReplicatedCommand("nested")
        public Map<String, Result<Optional<Payment>>> nested(Map<String, Result<Optional<Payment>>> value) {
            return value;
        }

        @ReplicatedCommand("card")
        public Card card(Card value) {
            return value;
        }

        @ReplicatedCommand("signal")
        public List<Signal> signal(List<Signal> value) {
            return value;
        }

        @ReplicatedCommand("grown")
        public Grown grown(Grown value) {
            return value;
        }

        @ReplicatedCommand("annotated")
        public Annotated annotated(Annotated value) {
            return value;
        }
    }

    @Test
    void resultNamesItsSubtypeAndIsAValidArgument() {
        run(calls -> {
            assertEchoes(calls, "payment", "{'@type':'Card','limit':1.10}");
            assertEchoes(calls, "payment", "{'@type':'Wire','limit':1.10}");
            assertEchoes(calls, "payment", "{'@type':'Split','parts':[{'@type':'Free'},'NOTES','COINS',null]}");
            assertEchoes(
                    calls,
                    "nested",
                    "{'a':{'@type':'Ok','value':{'@type':'Free'}},'b':{'@type':'Ok','value':'COINS'}}");
            assertEchoes(calls, "signal", "[{'@type':'Light','value':'RED'},{'@type':'Flag','value':'RED'}]");
            assertEchoes(calls, "card", "{'limit':1}");
            assertEchoes(calls, "annotated", "{'kind':'own','size':1}");
        });
    }

    @Test
    void typeMayFollowTheFieldsAndIsOptionalForTheOriginalSubtype() {
        run(calls -> {
            assertThat(call(
                            calls,
                            "payment",
                            "{'parts':[{'limit':0.1000000000000000000010,'@type':'Card'}],'@type':'Split'}"))
                    .isEqualTo("{'@type':'Split','parts':[{'@type':'Card','limit':0.1000000000000000000010}]}");
            assertThat(call(calls, "payment", "{'value':'COINS','@type':'Cash'}"))
                    .isEqualTo("'COINS'");
            assertThat(call(calls, "grown", "{'size':1}")).isEqualTo("{'@type':'Plain','size':1}");
            assertThat(call(calls, "grown", "{'size':2.0,'@type':'Fancy'}")).isEqualTo("{'@type':'Fancy','size':2}");
        });
    }

    @Test
    void unknownMissingOrAmbiguousTypeIsRejected() {
        run(calls -> {
            for (String wrong :
                    List.of("{'limit':1}", "{'@type':'" + Card.class.getName() + "'}", "{'@type':{}}", "7", "[]")) {
                assertRejected(calls, "payment", wrong, "one of [Card, Cash, Free, Split, Wire]");
            }
            assertRejected(calls, "payment", "'GOLD'", "GOLD");
            assertRejected(calls, "payment", "{'@type':'Cash'}", "'value'");
            assertRejected(calls, "payment", "{'@type':'Card','@type':'Wire'}", "Duplicate");
            assertRejected(calls, "payment", "{'@type':'Card','limt':1}", "limit");
            assertRejected(calls, "signal", "['RED']", "one of [Flag, Light]");
            assertRejected(calls, "grown", "{'@type':'Newer','size':1}", "not 'Newer'");
            assertRejected(calls, "grown", "{'size':2.5,'@type':'Fancy'}", "2.5");
            assertRejected(calls, "grown", "'text'", "Plain");
        });
    }

    private static void assertEchoes(JsonCaller calls, String command, String json) throws Exception {
        assertThat(call(calls, command, json)).isEqualTo(json);
    }

    private static void assertRejected(JsonCaller calls, String command, String json, String reason) {
        assertThatThrownBy(() -> call(calls, command, json), json)
                .isInstanceOf(UnsupportedArgumentException.class)
                .hasMessageContaining(reason);
    }

    private static String call(JsonCaller calls, String command, String json) throws Exception {
        return calls.command(command, "[" + json.replace('\'', '"') + "]", "").replace('"', '\'');
    }

    private static void run(ThrowingConsumer<JsonCaller> test) {
        context(Echo.class)
                .run(context -> test.acceptWithException(
                        new JsonCaller(context, new JsonMapper())));
    }
}
