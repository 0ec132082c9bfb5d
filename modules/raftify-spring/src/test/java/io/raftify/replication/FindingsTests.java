package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.checking;
import static io.raftify.replication.ReplicationTestSupport.failure;
import static io.raftify.replication.ReplicationTestSupport.findings;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** How the startup check groups, suppresses and grades its findings. */
@NullMarked
@Tag("extended")
class FindingsTests {

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    private static final String SHOP = """
            interface Source { long next(); }
            public static class Timed implements Source { public long next() { return System.nanoTime(); } }
            public static class Shop {
                @ReplicatedState long total;
                @ReplicatedState final Map<String, Long> table = new HashMap<>();
                final List<long[]> counters = new ArrayList<>();
                @org.springframework.beans.factory.annotation.Autowired org.springframework.context.ApplicationContext context;
                @org.springframework.beans.factory.annotation.Autowired Source source;
                /* mark */ @ReplicatedCommand("buy") public void buy() {
                    /* code */
                }
                private long sum() { long sum = 0; for (long each : table.values()) sum += each; return sum; }
            }
            """;

    private ApplicationContextRunner shop(String mark, String code) throws IOException {
        return new CompiledApp(directory, SHOP.replace("/* mark */", mark).replace("/* code */", code))
                .context("Timed", "Shop");
    }

    @Test
    void oneCauseIsExplainedOnceWithItsPlacesAndTheDangerousComeFirst() throws IOException {
        String findings =
                findings(shop("", "total = sum();\ntotal += System.nanoTime();\ntotal += System.currentTimeMillis();"));

        assertThat(findings)
                .containsOnlyOnce("reads the clock")
                .containsSubsequence(
                        "App.java:11, buy() reads the clock",
                        "[CLOCK]",
                        "also App.java:12, buy(): System.currentTimeMillis()",
                        "[ORDER]");
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void springsOwnWarningDoesNotRepeatTheListButAStackTraceHasIt(CapturedOutput output) throws IOException {
        checking(DeterminismCheck.STRICT, shop("", "total = System.nanoTime();"))
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("[CLOCK]"));

        assertThat(output.getAll()).contains("could make members differ").doesNotContain("[CLOCK]");
    }

    @Test
    void aSuppressionThatNamesItsKindHidesNoOther() throws IOException {
        String code = "total = sum() + System.nanoTime();";

        assertThat(findings(shop("@Deterministic(value = \"a sum\", ignore = Deterministic.Kind.ORDER)", code)))
                .contains("[CLOCK]")
                .doesNotContain("[ORDER]");
        assertThat(findings(shop(
                        "@Deterministic(ignore = {Deterministic.Kind.CLOCK, Deterministic.Kind.ORDER}, value = \"reviewed\")",
                        code)))
                .isEmpty();
        assertThat(findings(shop("@Deterministic(\"reviewed\")", code))).isEmpty();
    }

    @Test
    void lookingUpABeanIsNoFindingButItsCodeIsChecked() throws IOException {
        assertThat(findings(shop("", "total = context.getId().length();"))).doesNotContain("[IO]", "[EVENTS]");
        assertThat(findings(shop("", "total = context.getBean(Timed.class).next();")))
                .contains("[CLOCK]")
                .doesNotContain("[IO]", "[EVENTS]");
        assertThat(findings(shop("", "context.publishEvent(total);"))).contains("[EVENTS]");
    }

    @Test
    void printingToTheConsoleIsNoFindingButPrintingToAFileIs() throws IOException {
        assertThat(findings(shop("", "System.out.println(total); System.err.print(total);")))
                .isEmpty();
        assertThat(findings(shop("", "try { new java.io.PrintStream(\"file\").print(total); } catch (Exception e) {}")))
                .contains("[IO]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "total = source.next();",
                "counters.forEach(each -> each[0]++);",
                "Collections.reverse(counters);"
            })
    void aMistakeBehindAnInterfaceOrACallbackFailsTheStart(String code) throws IOException {
        assertThat(findings(shop("", code))).contains("could make members differ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"total = new Timed().next();", "counters.get(0)[0]++;", "counters.clear();", "total = sum();"})
    void aMistakeInTheBeansOwnPackageFailsTheStart(String code) throws IOException {
        assertThat(failure(checking(DeterminismCheck.STRICT, shop("", code)))).contains("is 'strict'");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "total = made.keySet().iterator().next();",
                "total = index.first();",
                "total = given.first();",
                "item.tags = new HashSet<>(List.of(1L, 2L)); total = item.tags.iterator().next();",
                "Runnable task = new Task(this); task.run();"
            })
    void aMistakeInAHelperOfTheBeanFailsTheStart(String code) throws IOException {
        CompiledApp app = new CompiledApp(directory, """
                static Map<Long, Long> table() { return new HashMap<>(); }
                static class Item { Set<Long> tags; }
                static class Index { final Set<Long> ids = new HashSet<>(); long first() { return ids.iterator().next(); } }
                static class View { final Set<Long> ids; View(Set<Long> ids) { this.ids = ids; } long first() { return ids.iterator().next(); } }
                static class Task implements Runnable { final Shop shop; Task(Shop shop) { this.shop = shop; } public void run() { shop.total = System.nanoTime(); } }
                public static class Shop {
                    @ReplicatedState long total;
                    @ReplicatedState Item item = new Item();
                    @ReplicatedState final Map<Long, Long> made = table();
                    final Index index = new Index();
                    final View given = new View(new HashSet<>());
                    @ReplicatedCommand("buy") public void buy() { %s }
                }
                """.formatted(code));

        assertThat(ReplicationTestSupport.failure(checking(DeterminismCheck.STRICT, app.context("Shop"))))
                .containsPattern("depends on the order of a hash table|reads the clock");
    }

    @Test
    void aBeanWithoutACommandIsNamedOnceAndItsFieldsCountAsReplicated() throws IOException {
        CompiledApp app = new CompiledApp(directory, """
                public static class Rows {
                    @ReplicatedState long last;
                    @ReplicatedState final List<Long> all = new ArrayList<>();
                    void add() { all.add(++last); }
                }
                public static class Service {
                    @org.springframework.beans.factory.annotation.Autowired Rows rows;
                    @ReplicatedCommand("add") public void add() { rows.add(); }
                }
                """);

        assertThat(findings(app.context("Rows", "Service")))
                .contains("has no @ReplicatedCommand")
                .doesNotContain("not replicated", "Also correct");
    }

    @Test
    void aConstructorOfAnArgumentRunsInItsDeserialization() throws IOException {
        CompiledApp app = new CompiledApp(directory, """
                record Stamp(long time) { Stamp { time = Math.max(time, System.nanoTime()); } }
                public static class Log { @ReplicatedState long last; @ReplicatedCommand("add") public void add(Stamp stamp) { last = stamp.time(); } }
                """);

        assertThat(failure(checking(DeterminismCheck.STRICT, app.context("Log"))))
                .contains("It runs in every member that rebuilds an object of Stamp from the log or a snapshot.");
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void atomicCommandsAcrossBeansAreNotReported(CapturedOutput output) throws IOException {
        CompiledApp app = new CompiledApp(directory, """
                public static class Rows { @ReplicatedState long last; @ReplicatedCommand("next") public void next() { last++; } }
                public static class Service {
                    @ReplicatedState long calls;
                    @org.springframework.beans.factory.annotation.Autowired Rows rows;
                    @ReplicatedCommand(value = "a", atomic = true) public void a() { calls++; rows.next(); }
                    @ReplicatedCommand(value = "b", atomic = true) public void b() { calls++; rows.next(); }
                }
                """);

        assertThat(findings(app.context("Rows", "Service"))).isEmpty();
        assertThat(output.getAll()).doesNotContain("copies the heap state", "WARN");
    }

    private static final String DESK = """
            static class Ticket { long id; String link = ""; void setLink(String text) { link = text; } }
            static class Named { @Override public String toString() { return "named"; } }
            static class Hashed { @Override public int hashCode() { return 1; } @Override public boolean equals(Object other) { return other instanceof Hashed; } }
            public static class Desk {
                @ReplicatedState String last = "";
                @ReplicatedState final Map<Long, Ticket> tickets = new TreeMap<>();
                @ReplicatedState final List<String> notes = new ArrayList<>();
                final ThreadLocal<String> user = new ThreadLocal<>();
                protected ThreadLocal<String> user() { return user; }
                @ReplicatedCommand("note") public void note(Ticket ticket, byte[] bytes) { /* command */ }
                @ReplicatedQuery public void look() { /* query */ }
            }
            """;

    private ApplicationContextRunner desk(String command, String query) throws IOException {
        return new CompiledApp(directory, DESK.replace("/* command */", command).replace("/* query */", query))
                .context("Desk");
    }

    private String findingsOfDesk(String command, String query) throws IOException {
        return findings(desk(command, query));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "last = \"/tickets/\" + ticket;",
                "Ticket other = tickets.get(2L); ticket.setLink((\"/tickets/\" + other).trim());",
                "notes.add(new StringBuilder().append(new Ticket()).append(1).toString());",
                "last = ticket.toString();",
                "last = String.valueOf(bytes);"
            })
    void storingTheDefaultTextOfAnObjectIsAFinding(String command) throws IOException {
        assertThat(findingsOfDesk(command, "")).contains("has no toString()");
    }

    @Test
    void aDefaultTextThatIsNotStoredOrDoesNotVaryIsNoFinding() throws IOException {
        assertThat(findingsOfDesk("""
                        last = "" + new Named() + new Hashed() + ticket.id + ticket.link + notes;
                        System.out.println(new StringBuilder().append("got " + ticket));
                        List<String> problems = new ArrayList<>();
                        problems.add("bad " + ticket);
                        if (ticket.id < 0) throw new IllegalArgumentException("bad " + ticket + problems);
                        """, "")).isEmpty();
    }

    @Test
    void aQueryThatChangesAnEntityAfterACastIsAFinding() throws IOException {
        String cast = "Optional.ofNullable(%s).map(Ticket.class::cast).orElseThrow().setLink(null);";

        assertThat(findingsOfDesk("", cast.formatted("tickets.get(1L)"))).contains("state in a query");
        assertThat(findingsOfDesk("", "Ticket.class.cast(tickets.get(1L)).setLink(null);"))
                .contains("state in a query");
        assertThat(findingsOfDesk("", cast.formatted("new Ticket()"))).isEmpty();
    }

    @Test
    void aThreadLocalBehindAGetterIsAFindingUnlessTheCommandSetsIt() throws IOException {
        assertThat(findingsOfDesk("last = user().get();", "")).contains("the thread local Desk.user");
        assertThat(findings(desk("user().set(last); last = user.get();", ""))).doesNotContain("the thread local");
    }

    @Test
    void aThreadLocalFailsAStrictStartUnlessItIsOnlyLogged() throws IOException {
        assertThat(findings(desk("last = user.get();", ""))).contains("the thread local Desk.user");
        assertThat(findingsOfDesk("org.slf4j.LoggerFactory.getLogger(Desk.class).info(user().get() + user.get());", ""))
                .isEmpty();
    }

    @Test
    void adviceDoesNotHideAMistakeOnTheSameLine() throws IOException {
        String query = "Ticket.class.cast(tickets.get(1L)).id++; tickets.values().forEach(each -> each.id++);";

        assertThat(findings(desk("last = user().get() + user.get();", query)))
                .contains("[LOCAL_CHANGE]", "the thread local");
    }
}
