package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.ClusterClock;
import io.raftify.node.RaftNode;
import jakarta.validation.Validator;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.example.domain.Domain;
import org.example.domain.Domain.Order;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** The startup check follows commands and queries through other packages and into injected beans. */
@NullMarked
class ApplicationAnalysisTests {

    private static ApplicationContextRunner application(DeterminismCheck level, Class<?>... beans) {
        return context(beans)
                .withUserConfiguration(Domain.Wiring.class, Domain.Limit.class, Domain.LazyAudit.class)
                .withBean("counter", Domain.Counter.class)
                .withBean("other", Domain.NotInjected.class)
                .withBean("fixed", Domain.Fixed.class)
                .withBean(
                        "level",
                        ReplicationSettings.class,
                        () -> new ReplicationSettings("n1", Duration.ofMinutes(1), Duration.ofMinutes(1), level, null),
                        bean -> bean.setPrimary(true));
    }

    @Test
    void oneStrictStartNamesExactlyTheFaultyLines() throws IOException {
        List<String> source = Files.readAllLines(Path.of("src/test/java/org/example/domain/Domain.java"));
        Map<String, String> expected = new TreeMap<>();
        IntStream.range(0, source.size())
                .filter(line -> source.get(line).contains(" // "))
                .forEach(line -> expected.put(
                        "Domain.java:" + (line + 1), source.get(line).replaceFirst(".* // ", "")));

        application(DeterminismCheck.STRICT, FaultyCommands.class, FaultyQueries.class, Correct.class)
                .run(context -> {
                    assertThat(context).getFailure().hasMessageContaining("'raftify.determinism.check' is 'strict'");
                    Map<String, String> found =
                            PrintedFindings.byPlace(((ReplicatedBeanException) context.getStartupFailure()).problem());
                    assertThat(found.keySet()).containsExactlyInAnyOrderElementsOf(expected.keySet());
                    expected.forEach(
                            (place, text) -> assertThat(found.get(place)).contains(text));
                });
    }

    @Test
    void findingsOfSeveralBeansAreListedByDangerAndNotBlamedOnOne() {
        application(DeterminismCheck.STRICT, FaultyCommands.class, FaultyQueries.class)
                .run(context -> {
                    String problem = ((ReplicatedBeanException) context.getStartupFailure()).problem();
                    assertThat(problem).startsWith("Its code and that of other replicated beans could");
                    assertThat(problem)
                            .containsSubsequence("[LOCAL_CHANGE]", "[UNREPLICATED]", "[RANDOM]", "[CLOCK]", "[ORDER]");
                    assertThat(problem).containsOnlyOnce("reads the clock");
                });
        application(DeterminismCheck.STRICT, Popular.class)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("Its code could"));
    }

    @Test
    void correctCodeStartsWithoutAWarning() {
        application(DeterminismCheck.STRICT, Correct.class)
                .run(context ->
                        assertThat(context.getBean(RaftNode.class).warnings()).isEmpty());
    }

    @Test
    void warnStartsWithAStatusWarning() {
        application(DeterminismCheck.WARN, FaultyCommands.class, FaultyQueries.class)
                .run(context -> assertThat(
                                context.getBean(RaftNode.class).warnings().get("determinism"))
                        .contains("Domain.java:", "It runs in FaultyQueries.", "see the log"));
    }

    @Test
    void offReportsNothing() {
        application(DeterminismCheck.OFF, FaultyCommands.class)
                .run(context ->
                        assertThat(context.getBean(RaftNode.class).warnings()).isEmpty());
    }

    @Test
    void aQueryMayNotChangeWhatACommandReads() {
        application(DeterminismCheck.STRICT, Popular.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContaining("in a query that a command reads (Popular.views)")
                        .hasMessageNotContaining("Popular.calls"));
    }

    @Test
    void aGeneratedClientIsReported() {
        application(DeterminismCheck.STRICT, Calling.class)
                .withBean(Remote.class, () -> (Remote) Proxy.newProxyInstance(
                        getClass().getClassLoader(), new Class<?>[] {Remote.class}, (proxy, method, arguments) -> 1))
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContaining("implementation is generated (ApplicationAnalysisTests.Remote.price())"));
    }

    record Stamp(long time) {
        Stamp {
            Domain.requireCurrent(time);
        }
    }

    static class FaultyCommands {
        @ReplicatedState
        long last;

        @Autowired
        Domain.Ids counter;

        @Autowired
        LongSupplier sequence;

        @Autowired
        List<Domain.Rule> rules;

        @Autowired
        ObjectProvider<Domain.Audit> audit;

        @Autowired
        ObjectProvider<Validator> validator;

        private final Domain.Audit silent = text -> {};
        private final Domain.WallTime time = new Domain.WallTime(Clock.systemUTC());

        @ReplicatedCommand("statics")
        public String statics(Stamp stamp, Domain.Fee fee, List<String> names) {
            last = Domain.started() + Domain.shared() + Domain.count() + fee.cents() + Domain.ForgottenTime.now();
            return Domain.uuid() + Domain.first(names);
        }

        @ReplicatedCommand("injected")
        public boolean injected(Domain.Booking booking) {
            silent.note("valid: " + Domain.isValid(validator.getObject(), booking));
            last = counter.next() + sequence.getAsLong();
            audit.getObject().note(time.now().toString());
            return rules.stream().allMatch(rule -> rule.allows(1));
        }
    }

    static class FaultyQueries {
        @ReplicatedState
        private final Map<Long, Order> orders = new TreeMap<>();

        @ReplicatedState
        private final List<Domain.Customer> customers = new ArrayList<>();

        @ReplicatedCommand("clear")
        public void clear() {
            orders.clear();
        }

        @ReplicatedQuery
        public int total() {
            return orders.values().stream().mapToInt(Order::total).sum();
        }

        @ReplicatedQuery
        public List<Integer> lines(long id) {
            return Optional.ofNullable(orders.get(id)).orElseThrow().sortedInPlace();
        }

        @ReplicatedQuery
        public int ranks() {
            for (Order order : new ArrayList<>(orders.values())) {
                new Domain.Summary(order).order().setViews(1);
            }
            return customers.stream()
                    .collect(Collectors.groupingBy(Domain.Customer::rank))
                    .size();
        }
    }

    static class Correct {
        @ReplicatedState
        private final List<Order> orders = new ArrayList<>();

        @ReplicatedState
        private final List<String> log = new ArrayList<>();

        private final Domain.Appender appender = new Domain.Appender(log);
        private final Domain.Ids fixed;
        private final ClusterClock clock;
        private final Domain.ClusterTime time;

        Correct(Domain.Ids fixed, ClusterClock clock) {
            this.fixed = fixed;
            this.clock = clock;
            Domain.Time.use(clock);
            this.time = new Domain.ClusterTime(clock.withZone(ZoneOffset.UTC));
        }

        @ReplicatedCommand("add")
        public void add(Order order, CommandContext context) {
            Domain.trace();
            order.setNote(Domain.label("id" + fixed.next(), context.random()));
            orders.add(order);
            orders.get(0).setViews(1);
            appender.append(clock.instant() + Domain.least(log) + time.now() + Domain.Time.now());
        }

        @ReplicatedQuery
        public List<Integer> report() {
            List<Order> sorted = new ArrayList<>(orders);
            sorted.sort(Comparator.comparing(Order::size));
            sorted.stream().map(Order::copy).forEach(copy -> copy.setNote(Domain.uuid()));
            sorted.get(0).copy().lines().add(1);
            return new Domain.Summary(sorted.get(0)).lines();
        }
    }

    static class Popular {
        @ReplicatedState
        int price;

        int views;
        int calls;

        @ReplicatedCommand("reprice")
        public void reprice() {
            price = views;
        }

        @ReplicatedQuery
        public int price() {
            views++;
            calls++;
            return price;
        }
    }

    interface Remote {
        int price();
    }

    static class Calling {
        @ReplicatedState
        int price;

        @Autowired
        Remote remote;

        @ReplicatedCommand("reprice")
        public void reprice() {
            price = remote.price();
        }
    }
}
