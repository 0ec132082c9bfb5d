package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.findings;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.test.util.ReflectionTestUtils;

/** A time or an id from the constructor of an entity matters only if it stays in the object. */
@NullMarked
@Tag("extended")
class OverwrittenValuesTests {

    private final Path directory;

    OverwrittenValuesTests(@TempDir Path directory) {
        this.directory = directory;
    }

    private static final String ID = "UUID id = UUID.randomUUID();";
    private static final String REVIEWED = "@Deterministic(\"overwritten\") ";

    /** An order is an argument, and a note is only in the state. */
    private CompiledApp app(String base, String order, String command) throws IOException {
        return new CompiledApp(directory, """
                static String next() { return "id-" + UUID.randomUUID(); }
                static class Audit { long at = System.nanoTime(); }
                abstract static class Base { %s }
                static class Order extends Base { %s }
                static class Note extends Base {}
                static class Make { static Order order() { return new Order(); } }
                public static class Shop {
                    @ReplicatedState final List<Order> orders = new ArrayList<>();
                    @ReplicatedState Note note;
                    @ReplicatedCommand("save") public Order save(Order order, CommandContext context) { orders.add(order); %s return order; }
                    @Deterministic("only counted") private void reviewed() { new Order(); }
                }
                """.formatted(base, order, command));
    }

    private ApplicationContextRunner shop(String base, String order, String command) throws IOException {
        return app(base, order, command).context("Shop");
    }

    @Test
    void overwrittenValuesAreNoFindingAndArriveUnchanged() throws IOException {
        CompiledApp app = app(ID + """
                final String code = next();
                java.time.LocalDateTime created = java.time.LocalDateTime.now(java.time.ZoneId.systemDefault());
                java.time.LocalDateTime updated = created;
                long seconds = System.currentTimeMillis() / 1000;
                int lot = new Random().nextInt();
                Audit audit = new Audit();
                double weight;
                Base() { setWeight(Math.random()); }
                void setWeight(double value) { weight = value; }
                """, "", "");

        assertThat(findings(app.context("Shop"))).isEmpty();
        Object order = app.call("Make", "order");
        ReflectionTestUtils.setField(order, "id", null);
        app.run(
                "Shop",
                member -> assertThat(member.call("save", Arrays.copyOf(new Object[] {order}, 2)))
                        .usingRecursiveComparison()
                        .isEqualTo(order));
    }

    @Test
    void aCommandMayUseAConstructorThatTakesTheId() throws IOException {
        String order = "UUID id; Order() { this(UUID.randomUUID()); } Order(UUID id) { this.id = id; }";

        assertThat(findings(shop("", order, "orders.add(new Order(context.uuid()));")))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "transient " + ID,
                ID + "transient String text = id.toString();",
                "static UUID last; UUID id = last = UUID.randomUUID();",
                ID + "Base() { if (id.hashCode() > 0) throw new IllegalStateException(); }",
                "transient Audit audit = new Audit();"
            })
    void aValueThatOutlastsDeserializationIsAFinding(String base) throws IOException {
        assertThat(findings(shop(base, "", ""))).containsPattern("makes a random id|reads the clock");
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders.add(new Order());", "note = Optional.ofNullable(note).orElseGet(Note::new);"})
    void aCommandThatCreatesTheEntityIsNamed(String command) throws IOException {
        assertThat(findings(shop(ID, "", command))).contains("makes a random id", "It runs in Shop.save(");
        assertThat(findings(shop(ID + REVIEWED + "Base() {}", "", command)))
                .contains("makes a random id", "It runs in Shop.save(", "@Deterministic on a constructor");
    }

    @Test
    void onlyAReviewOfTheCallerHidesTheAdvice() throws IOException {
        String order = REVIEWED + "Order() {}";

        assertThat(findings(shop(ID, order, "orders.add(new Order());"))).contains("makes a random id");
        assertThat(findings(shop(ID, order, "reviewed();"))).isEmpty();
    }
}
