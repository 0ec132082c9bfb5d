package io.raftify.replication.graph;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.replication.CommandUpcaster;
import io.raftify.replication.CompiledApp;
import io.raftify.replication.DeterminismCheck;
import io.raftify.replication.ReplicationTestSupport;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.assertj.core.api.ThrowingConsumer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** A value that has a tree, and gets a graph only for its sorting or identity, keeps what a tree promises. */
@NullMarked
@Tag("extended")
class TransientFieldsInGraphsTests {

    private static final String SEND = "raftify.proposal.send-transient-fields";

    private static final String ACCOUNTS = """
        enum Role { READER, WRITER }
        static class Device { String id = "phone"; transient char[] pin = new char[0]; transient Signup owner; }
        static class Key { transient String text; }
        static class Signup {
            String name; Set<Role> roles; Set<Device> devices;
            transient Key key = new Key(); transient String password; transient Map<String, String> tokens = new HashMap<>();
            Signup(String name, Set<Role> roles, Set<Device> devices) {
                this.name = name; this.roles = roles; this.devices = devices;
                devices.forEach(device -> device.owner = this);
            }
        }
        public static class Accounts {
            @ReplicatedState String last = "";
            @ReplicatedCommand(value = "add", version = 1) public void add(Signup given) {
                given.roles.add(Role.READER);
                last = given.name + " " + given.roles + " " + describe(given);
            }
            @ReplicatedCommand("make") public Signup make() { return sample(); }
            @ReplicatedQuery public String last() { return last; }
            static String describe(Signup signup) {
                Device device = signup.devices.iterator().next();
                return signup.password + " " + signup.tokens + " " + device.pin.length + " " + (device.owner == signup);
            }
            static Signup sample() {
                Device device = new Device();
                device.pin = "secret".toCharArray();
                Signup made = new Signup("ann", EnumSet.of(Role.WRITER), new HashSet<>(Set.of(device)));
                made.password = made.key.text = "secret";
                made.tokens.put("api", "secret");
                return made;
            }
        }
        """;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    @Test
    void transientValuesOfAnArgumentStayOutOfTheLog() throws IOException {
        CompiledApp app = new CompiledApp(directory, ACCOUNTS);
        app.run("Accounts", member -> {
            member.call("add", app.call("Accounts", "sample"));

            assertThat(new String(member.node().entries().get(0), StandardCharsets.ISO_8859_1))
                    .contains("ann")
                    .doesNotContain("secret");
            assertThat(member.call("last")).isEqualTo("ann [READER, WRITER] null {} 0 true");
            assertThat(member.node().warnings().get("inexactValues")).contains("transient value");
        });
    }

    @Test
    void aPropertySendsTheTransientValuesOfAnArgumentButNotOfAResult() throws IOException {
        CompiledApp app = new CompiledApp(directory, ACCOUNTS);
        app.run(app.context("Accounts").withPropertyValues(SEND + "=true"), "Accounts", member -> {
            member.call("add", app.call("Accounts", "sample"));

            assertThat(member.call("last")).isEqualTo("ann [READER, WRITER] secret {api=secret} 6 true");
            assertThat(member.node().warnings()).doesNotContainKey("inexactValues");
            assertThat(app.call("Accounts", "describe", member.call("make"))).isEqualTo("null {} 0 true");
        });
    }

    @Test
    void theStartNamesATransientFieldThatACommandReads() throws IOException {
        assertThat(adviceAtStart("Set<Thread.State> flags;", false))
                .contains("App.java:", "Priced.discount", SEND)
                .doesNotContain("password", "cached", "lock", "Tally");
    }

    @Test
    void theStartDoesNotOfferThePropertyForAValueThatIsAlwaysATree() throws IOException {
        assertThat(adviceAtStart("", false)).contains("Priced.discount").doesNotContain(SEND);
        assertThat(adviceAtStart("", true)).contains("Priced.discount");
    }

    @Test
    void theStartIsQuietIfTheFieldArrives() throws IOException {
        String equals =
                "@Override public boolean equals(Object other) { return discount == ((Order) other).discount; }";

        assertThat(adviceAtStart(equals, false)).isEmpty();
    }

    private String adviceAtStart(String memberOfOrder, boolean sends) throws IOException {
        CompiledApp app = new CompiledApp(directory, """
            static class Priced { transient int discount; int discount() { return discount; } }
            static class Tally { transient int calls; }
            static class Order extends Priced {
                int cents; transient String password; transient Integer cached; final transient Object lock = new Object();
                int gross() { synchronized (lock) { if (cached == null) cached = cents; return cached; } }
                %s
            }
            public static class Till {
                @ReplicatedState Tally tally = new Tally();
                @ReplicatedCommand("charge") public int charge(Order order) { return order.gross() - order.discount() + tally.calls; }
            }
            """.formatted(memberOfOrder));
        StringBuilder advice = new StringBuilder();
        app.run(
                ReplicationTestSupport.checking(DeterminismCheck.STRICT, app.context("Till"))
                        .withPropertyValues(SEND + "=" + sends),
                "Till",
                member -> advice.append(member.node().warnings().getOrDefault("inexactValues", "")));
        return advice.toString();
    }

    @Test
    void transientValuesOfAResultStayOutOfItsOutcome() throws IOException {
        CompiledApp app = new CompiledApp(directory, ACCOUNTS);
        app.run("Accounts", member -> {
            assertThat(app.call("Accounts", "describe", member.call("make"))).isEqualTo("null {} 0 true");

            byte[] outcome =
                    member.node().arrives(member.node().entries().get(0)).join();
            assertThat(new String(outcome, StandardCharsets.ISO_8859_1))
                    .contains("ann")
                    .doesNotContain("secret");
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUpcasterEditsTheTreeBesideAGraph(boolean copiesTheArgument) throws IOException {
        upcast(ACCOUNTS, arguments -> renameName(copiesTheArgument ? arguments.deepCopy() : arguments), next -> {
            assertThat(next.call("last")).isEqualTo("ann [WRITER, READER] null {} 0 true");
            assertThat(next.node().warnings().get("inexactValues")).contains("upcaster", "'add'");
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "@Override public boolean equals(Object other) { return Objects.equals(password, ((Signup) other).password); }",
                "static final class Tier { static final Tier GOLD = new Tier(); private Tier() {} } Tier tier = Tier.GOLD;",
                "Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);"
            })
    void anUpcasterCannotEditAValueThatWouldLoseMoreThanAnOrder(String member) {
        String source = ACCOUNTS.replace("class Signup {", "class Signup {" + member);

        assertThatThrownBy(() -> upcast(source, TransientFieldsInGraphsTests::renameName, next -> {}))
                .hasMessageContaining("can only move or drop");
    }

    private static ArrayNode renameName(ArrayNode arguments) {
        ObjectNode signup = (ObjectNode) arguments.get(0);
        signup.set("login", signup.remove("name"));
        return arguments;
    }

    /** Applies an entry of the source with a second version, in which the field {@code name} is called {@code login}. */
    private void upcast(String source, UnaryOperator<ArrayNode> upcaster, ThrowingConsumer<CompiledApp.Running> check)
            throws IOException {
        CompiledApp before = new CompiledApp(directory, source);
        CompiledApp after = new CompiledApp(
                directory, source.replace("version = 1", "version = 2").replace("name", "login"));
        before.run("Accounts", first -> {
            first.call("add", before.call("Accounts", "sample"));
            after.run(
                    after.context("Accounts")
                            .withBean(CommandUpcaster.class, () -> new CommandUpcaster("add", 1, upcaster)),
                    "Accounts",
                    next -> {
                        next.node().arrives(first.node().entries().get(0)).join();
                        check.acceptThrows(next);
                    });
        });
    }
}
