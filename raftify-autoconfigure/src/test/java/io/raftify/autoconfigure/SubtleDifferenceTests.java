package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.ClusterChange;
import io.raftify.node.RaftException;
import io.raftify.node.RaftNode;
import io.raftify.seam.InternalNode;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;

/** Real members that differ in a way that is easy to miss. No answer is taken back, and the cluster continues. */
@NullMarked
@Tag("slow")
class SubtleDifferenceTests {

    private static final Duration DEADLINE = Duration.ofSeconds(60);
    private static final ConditionFactory PATIENTLY = await().atMost(DEADLINE);

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(classes = {Repriced.class, Swapped.class})
    void retryGetsTheFirstResultFromEveryLeaderAlthoughTheStatesAreEqual(Class<?> edited) throws Exception {
        try (Members members = members(3, Quoting.class).start()) {
            deploy(members, "n2", edited);
            assertThat(quote(members, "n1", "first")).containsExactly(30, 70);

            deploy(members, "n3", edited);
            deploy(members, "n1", edited);

            for (String id : members.ids()) {
                node(members, id).change(ClusterChange.lead(id), DEADLINE).get();
                assertThat(quote(members, id, "first")).as(id).containsExactly(30, 70);
            }
            assertThat(quote(members, "n1", "second"))
                    .isEqualTo(edited == Swapped.class ? List.of(70, 30) : List.of(33, 77));
        }
    }

    @Test
    void canaryThatIsRolledBackDoesNotShowTheFieldThatItDropped() {
        try (Members members = members(5, Sponsored.class).start()) {
            answer(() -> members.bean("n1", SponsoredShow.class).sell("first"));
            answer(() -> members.bean("n1", SponsoredShow.class).sponsor("bakery"));
            for (String canary : List.of("n4", "n5")) {
                members.with(canary, List.of("raftify.state.discard=show.sponsor"));
                deploy(members, canary, Unsponsored.class);
            }
            assertThat(answer(() -> members.bean("n4", Show.class).sell("second")))
                    .isEqualTo(2);
            for (String canary : List.of("n4", "n5")) {
                assertThat(answer(members.bean(canary, Show.class)::sold)).isEqualTo(2);
                PATIENTLY
                        .ignoreExceptions()
                        .until(() -> node(members, canary).snapshot().get() > 0);
            }

            // The canaries lose sight of the others. Afterwards, they outnumber the one member that has the field.
            List.of("n1", "n2", "n3", "n5").forEach(members::stop);
            members.with("n5", List.of());
            members.runs("n5", Sponsored.class).startOnly("n1", "n5");

            assertThat(answer(members.bean("n5", SponsoredShow.class)::sponsorName))
                    .isEqualTo("bakery");
            assertThat(answer(() -> members.bean("n5", Show.class).sell("third")))
                    .isEqualTo(3);
            assertThat(answer(members.bean("n1", SponsoredShow.class)::sponsorName))
                    .isEqualTo("bakery");
        }
    }

    @Test
    void allMembersCanReturnFromABuildThatHasConvertedTheStateButRunNoCommand() {
        try (Members members = new Members(3, directory, Addressing.class).start()) {
            answer(() -> members.bean("n1", Addresses.class).add("Elm Street"));

            for (Class<?> build : List.of(AddressingWithCity.class, Addressing.class, AddressingWithCity.class)) {
                String replaced = node(members, "n1").deployment().deciding();
                members.ids().forEach(id -> members.runs(id, build));
                members.close();
                members.start();
                for (String id : members.ids()) {
                    assertThat(answer(members.bean(id, Addresses.class)::count)).isOne();
                    PATIENTLY.until(() -> node(members, id).deployment().waitingFor() == null);
                    assertThat(node(members, id).deployment().deciding()).isNotEqualTo(replaced);
                }
            }
            assertThat(answer(() -> members.bean("n2", Addresses.class).add("Oak Street")))
                    .isEqualTo(2);
        }
    }

    @Test
    void allMembersCanReturnFromARolloutThatHasConvertedTheStateButRunNoCommand() {
        try (Members members = new Members(3, directory, Addressing.class).start()) {
            answer(() -> members.bean("n1", Addresses.class).add("Elm Street"));
            String replaced = node(members, "n1").deployment().deciding();
            members.ids().forEach(id -> deploy(members, id, AddressingWithCity.class));
            PATIENTLY.until(
                    () -> !Objects.equals(node(members, "n1").deployment().deciding(), replaced));

            members.ids().forEach(id -> members.runs(id, Addressing.class));
            members.close();
            members.start();

            assertThat(answer(() -> members.bean("n2", Addresses.class).add("Oak Street")))
                    .isEqualTo(2);
        }
    }

    @Test
    void backupOfACanaryThatHasConvertedTheStateIsRestoredByTheOldBuild() throws IOException {
        Path backup = directory.resolve("backup");
        try (Members members = new Members(3, directory, Addressing.class).start();
                OutputStream out = Files.newOutputStream(backup)) {
            answer(() -> members.bean("n1", Addresses.class).add("Elm Street"));
            deploy(members, "n2", AddressingWithCity.class);
            PATIENTLY
                    .ignoreExceptions()
                    .until(() -> node(members, "n2").snapshot().get() > 0);
            node(members, "n2").backUp(out);
        }

        try (Members members =
                new Members(3, directory.resolve("restored"), RestoredAddressing.class, "backup=" + backup).start()) {
            assertThat(answer(() -> members.bean("n2", Addresses.class).add("Oak Street")))
                    .isEqualTo(2);
        }
    }

    @Test
    void learnersCopyFromASingleVoterInsteadOfStoppingIt() throws Exception {
        try (Members members = members(3, Tolling.class).start()) {
            List<String> learners = List.of("n2", "n3");
            for (String id : learners) {
                node(members, "n1").change(ClusterChange.demote(id), DEADLINE).get();
                members.bean(id, Surcharge.class).amount.set(7);
            }

            assertThat(answer(() -> members.bean("n1", Toll.class).pass("first")))
                    .isEqualTo(10);

            for (String id : learners) {
                PATIENTLY.until(() -> node(members, id).warnings().containsKey("statesDiffer"));
                assertThat(answer(members.bean(id, Toll.class)::total)).isEqualTo(10);
            }
            assertThat(answer(() -> members.bean("n1", Toll.class).pass("second")))
                    .isEqualTo(20);
            assertThat(node(members, "n1").warnings()).doesNotContainKeys("diverged", "commandsDisabled");
        }
    }

    @Test
    void reorderedRulesShowNoWrongQueryOrEventAndDisableNothing() {
        // Separate arguments on the command line would lose their order.
        String rules = "spring.application.json={\"routing.rules\": {%s, %s}}";
        List<String> before = List.of(rules.formatted("\"ab\": \"express\"", "\"a\": \"freight\""));
        List<String> after = List.of(rules.formatted("\"a\": \"freight\"", "\"ab\": \"express\""));
        Members members = members(3, Routing.class);
        List.of("n1", "n2", "n3").forEach(id -> members.with(id, before));
        try (members) {
            members.start();
            assertThat(route(members, "n1", "abc-1")).isEqualTo("express");

            members.with("n2", after);
            deploy(members, "n2", Routing.class);

            assertThat(route(members, "n1", "abc-2")).isEqualTo("express");
            assertThat(answer(members.bean("n2", Router.class)::last)).isEqualTo("express");

            members.with("n3", after);
            deploy(members, "n3", Routing.class);
            PATIENTLY.until(() -> !members.leader().equals("n1"));

            assertThat(route(members, "n1", "abc-3")).isEqualTo("freight");
            for (String id : members.ids()) {
                assertThat(answer(members.bean(id, Router.class)::last)).isEqualTo("freight");
                assertThat(node(members, id).warnings()).doesNotContainKeys("diverged", "commandsDisabled");
            }
            Routed third = new Routed("abc-3", "freight");
            PATIENTLY.until(
                    () -> members.bean(members.leader(), Heard.class).events.contains(third));
            for (String id : members.ids()) {
                assertThat(members.bean(id, Heard.class).events)
                        .as(id)
                        .isSubsetOf(new Routed("abc-1", "express"), new Routed("abc-2", "express"), third);
            }
        }
    }

    @Test
    void memberThatReplaysAClockReadingLaterCopiesFromItsPeers() {
        try (Members members = members(3, Bidding.class).start()) {
            Instant deadline = Instant.now().plusSeconds(8);
            assertThat(answer(() -> members.bean("n1", Auction.class).bid("first", deadline)))
                    .isTrue();
            for (String id : members.ids()) {
                assertThat(answer(members.bean(id, Auction.class)::bids)).isOne();
            }
            String late = members.follower();
            members.crash(late);
            PATIENTLY.until(() -> Instant.now().isAfter(deadline));

            members.start(late);

            members.awaitReady(late);
            Auction auction = members.bean(late, Auction.class);
            assertThat(answer(auction::bids)).isOne();
            assertThat(answer(() -> auction.bid("first", deadline))).isTrue();
            assertThat(answer(() -> auction.bid("second", deadline))).isFalse();
            assertThat(node(members, late).warnings()).doesNotContainKeys("diverged", "commandsDisabled");
        }
    }

    private Members members(int size, Class<?> application) {
        return new Members(size, directory, application, Members.NO_SHUTDOWN_SNAPSHOT, "raftify.election.timeout=1s");
    }

    private static void deploy(Members members, String id, Class<?> build) {
        members.stop(id);
        members.runs(id, build).start(id);
        members.awaitReady(id);
    }

    private static List<Integer> quote(Members members, String id, String order) {
        return answer(() -> members.bean(id, Quotes.class).ask(order));
    }

    private static String route(Members members, String id, String parcel) {
        return answer(() -> members.bean(id, Router.class).route(parcel, null));
    }

    /** Repeats a call until it gets an answer, and returns that first answer. */
    private static <T> T answer(Callable<T> call) {
        return PATIENTLY.ignoreExceptionsInstanceOf(RaftException.class).until(call, first -> true);
    }

    private static InternalNode node(Members members, String id) {
        return members.bean(id, InternalNode.class);
    }

    // Results that differ while the states do not

    /** Calls the bean of one build, and returns the two parts of its result. */
    interface Quotes {
        List<Integer> ask(String order);
    }

    record Split(int deposit, int rest) {
        List<Integer> parts() {
            return List.of(deposit, rest);
        }
    }

    record RemarkedSplit(int deposit, int rest, @Nullable String remark) {
        List<Integer> parts() {
            return List.of(deposit, rest);
        }
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Quoting {
        @Bean
        Desk desk() {
            return new Desk();
        }

        @Bean
        Quotes quotes(Desk desk) {
            return order -> desk.quote(order).parts();
        }
    }

    static class Desk {
        @SuppressWarnings("UnusedVariable") // Only its digest is read.
        @ReplicatedState
        private int quoted;

        @ReplicatedCommand("desk.quote")
        public Split quote(@IdempotencyKey String order) {
            quoted++;
            return new Split(30, 70);
        }
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Swapped {
        @Bean
        SwappedDesk desk() {
            return new SwappedDesk();
        }

        @Bean
        Quotes quotes(SwappedDesk desk) {
            return order -> desk.quote(order).parts();
        }
    }

    static class SwappedDesk {
        @SuppressWarnings("UnusedVariable") // Only its digest is read.
        @ReplicatedState
        private int quoted;

        @ReplicatedCommand("desk.quote")
        public Split quote(@IdempotencyKey String order) {
            quoted++;
            return new Split(70, 30);
        }
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Repriced {
        @Bean
        RepricedDesk desk() {
            return new RepricedDesk();
        }

        @Bean
        Quotes quotes(RepricedDesk desk) {
            return order -> desk.quote(order).parts();
        }
    }

    static class RepricedDesk {
        @SuppressWarnings("UnusedVariable") // Only its digest is read.
        @ReplicatedState
        private int quoted;

        @ReplicatedCommand("desk.quote")
        public RemarkedSplit quote(@IdempotencyKey String order) {
            quoted++;
            return new RemarkedSplit(33, 77, null);
        }
    }

    // A field that one build discards

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Unsponsored {
        @Bean
        Show show() {
            return new Show();
        }
    }

    static class Show {
        @ReplicatedState
        private int sold;

        @ReplicatedCommand("show.sell")
        public int sell(@IdempotencyKey String order) {
            return ++sold;
        }

        /** Stays without the field, because the log has calls of it. */
        @ReplicatedCommand("show.sponsor")
        public boolean sponsor(String name) {
            return true;
        }

        @ReplicatedQuery
        public int sold() {
            return sold;
        }
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Sponsored {
        @Bean
        SponsoredShow show() {
            return new SponsoredShow();
        }
    }

    static class SponsoredShow extends Show {
        @ReplicatedState
        private String sponsor = "";

        @Override
        @ReplicatedCommand("show.sponsor")
        public boolean sponsor(String name) {
            sponsor = name;
            return true;
        }

        @ReplicatedQuery
        public String sponsorName() {
            return sponsor;
        }
    }

    // A build that converts the state when it loads it

    interface Addresses {
        int add(String street);

        int count();
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Addressing {
        record Street(String street) {}

        static class Streets implements Addresses {
            @ReplicatedState
            private final List<Street> all = new ArrayList<>();

            @Override
            @ReplicatedCommand("addresses.add")
            public int add(String street) {
                all.add(new Street(street));
                return all.size();
            }

            @Override
            @ReplicatedQuery
            public int count() {
                return all.size();
            }
        }

        @Bean
        Streets addresses() {
            return new Streets();
        }
    }

    @SpringBootConfiguration
    @Import(Addressing.class)
    static class RestoredAddressing {
        @Bean
        SmartInitializingSingleton restore(RaftNode node, @Value("${backup}") String backup) {
            return () -> ((InternalNode) node).restoreIfEmpty("canary", out -> {
                try {
                    Files.copy(Path.of(backup), out);
                } catch (IOException failure) {
                    throw new UncheckedIOException(failure);
                }
            });
        }
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class AddressingWithCity {
        record Place(String street, int city) {}

        static class Places implements Addresses {
            @ReplicatedState
            private final List<Place> all = new ArrayList<>();

            @Override
            @ReplicatedCommand("addresses.add")
            public int add(String street) {
                all.add(new Place(street, 1));
                return all.size();
            }

            @Override
            @ReplicatedQuery
            public int count() {
                return all.size();
            }
        }

        @Bean
        Places addresses() {
            return new Places();
        }
    }

    // An input that does not count as another build

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Tolling {
        @Bean
        Surcharge surcharge() {
            return new Surcharge();
        }

        @Bean
        Toll toll(Surcharge surcharge) {
            return new Toll(surcharge);
        }
    }

    static class Surcharge {
        final AtomicInteger amount = new AtomicInteger();
    }

    static class Toll {
        private final Surcharge surcharge;

        @ReplicatedState
        private int total;

        Toll(Surcharge surcharge) {
            this.surcharge = surcharge;
        }

        @ReplicatedCommand("toll.pass")
        public int pass(@IdempotencyKey String car) {
            total += 10 + surcharge.amount.get();
            return total;
        }

        @ReplicatedQuery
        public int total() {
            return total;
        }
    }

    // A setting whose order matters

    @SpringBootConfiguration
    @EnableAutoConfiguration
    @EnableConfigurationProperties(Rules.class)
    static class Routing {
        @Bean
        Router router(Rules rules) {
            return new Router(rules);
        }

        @Bean
        Heard heard() {
            return new Heard();
        }
    }

    /** The first prefix that matches gives the route. */
    @ConfigurationProperties("routing")
    record Rules(Map<String, String> rules) {}

    record Routed(String parcel, String route) {}

    static class Router {
        private final Rules rules;

        @ReplicatedState
        private String last = "";

        Router(Rules rules) {
            this.rules = rules;
        }

        @ReplicatedCommand("router.route")
        public String route(@IdempotencyKey String parcel, @Nullable CommandContext context) {
            for (Map.Entry<String, String> rule : rules.rules().entrySet()) {
                if (parcel.startsWith(rule.getKey())) {
                    last = rule.getValue();
                    break;
                }
            }
            Objects.requireNonNull(context).publish(new Routed(parcel, last));
            return last;
        }

        @ReplicatedQuery
        public String last() {
            return last;
        }
    }

    static class Heard {
        final List<Routed> events = new CopyOnWriteArrayList<>();

        @EventListener
        void routed(Routed event) {
            events.add(event);
        }
    }

    // A clock reading

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Bidding {
        @Bean
        Auction auction() {
            return new Auction();
        }
    }

    static class Auction {
        @ReplicatedState
        private int bids;

        @ReplicatedCommand("auction.bid")
        public boolean bid(@IdempotencyKey String bidder, Instant deadline) {
            boolean inTime = Instant.now().isBefore(deadline);
            bids += inTime ? 1 : 0;
            return inTime;
        }

        @ReplicatedQuery
        public int bids() {
            return bids;
        }
    }
}
