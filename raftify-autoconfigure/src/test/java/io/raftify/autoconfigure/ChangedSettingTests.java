package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.actuate.Readiness;
import io.raftify.annotation.Deterministic;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.RaftNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.util.FileSystemUtils;

/** Real members, while a setting that a command reads is changed without any other step. No result shows the difference. */
@NullMarked
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class ChangedSettingTests {

    private static final ConditionFactory PATIENTLY = await().atMost(Duration.ofSeconds(60));

    @TempDir
    Path directory;

    private Members members;
    private String leader;
    private String first;
    private String second;
    private long total;

    @BeforeEach
    void start() {
        members = new Members(3, directory, Shop.class).start();
        leader = members.leader();
        first = members.others(leader).get(0);
        second = members.others(leader).get(1);
        pay(leader, 0);
    }

    @AfterEach
    void close() {
        members.close();
    }

    @Test
    void feeAppliesFromTheSwitchAndEndsWithTheRollback() {
        deploy(first, "shop.fee=1");
        payEverywhere(0);
        awaitStandby(first);
        deploy(second, "shop.fee=1");
        payEverywhere(1);
        deploy(leader, "shop.fee=1");
        payEverywhere(1);
        assertFinished();

        deploy(second);
        payEverywhere(1);
        deploy(leader);
        payEverywhere(0);
        deploy(first);
        payEverywhere(0);
        assertFinished();
    }

    @Test
    void everyWayOfReadingASettingCounts() {
        for (String setting : List.of(
                "shop.fee=1",
                "shop.reviewed-fee=1",
                "shop.captured-fee=1",
                "shop.looked-up-fee=1",
                "shop.bound.tariffs.card.fee=1",
                "shop.built-fee=1",
                "shop.listed-fees=100",
                "shop.tier=basic",
                "shop.atomic-fee=1",
                "spring.profiles.active=costly")) {
            deploy(first, setting);

            pay(leader, 0);

            awaitStandby(first);
        }
    }

    @Test
    void settingThatNoCommandReadsOrThatAlwaysDifferedDoesNotCount(CapturedOutput output) {
        deploy(first, "shop.greeting=Welcome", "shop.till=another");

        payEverywhere(0);

        assertFinished();
        assertThat(output.getAll())
                .contains("Ledger.till, which has always differed")
                .doesNotContain("Ledger.fee, which", "Ledger.greeting, which");
    }

    @Test
    void emptyMemberTakesTheBuildOfItsSettings() throws IOException {
        for (String id : List.of(first, second, leader)) {
            deploy(id, "shop.fee=1");
        }
        pay(leader, 1);
        String emptied = members.follower();
        members.stop(emptied);
        FileSystemUtils.deleteRecursively(directory.resolve(emptied));

        members.start(emptied);

        awaitReady(emptied);
        payEverywhere(1);
        assertFinished();
    }

    @Test
    void changeIsRecognizedAfterAllMembersWereStopped() {
        for (String id : members.ids()) {
            PATIENTLY.until(() -> Files.exists(directory.resolve(id).resolve("replay/shared-settings")));
        }
        members.close();
        members.with(first, List.of("shop.fee=1"));

        members.start();

        members.ids().forEach(this::awaitReady);
        payEverywhere(0);
        awaitStandby(first);
    }

    private void deploy(String id, String... settings) {
        members.stop(id);
        members.with(id, List.of(settings));
        members.start(id);
        awaitReady(id);
    }

    private void awaitReady(String id) {
        PATIENTLY.untilAsserted(
                () -> assertThat(Readiness.of(members.status(id)).ready())
                        .as("%s %s", members.status(id), node(id).deployment())
                        .isTrue());
    }

    private void awaitStandby(String id) {
        PATIENTLY.untilAsserted(
                () -> assertThat(node(id).deployment().standbys()).containsExactly(id));
    }

    private void payEverywhere(long fee) {
        members.ids().forEach(id -> pay(id, fee));
    }

    private void pay(String through, long fee) {
        members.bean(through, Ledger.class).pay(100);
        total += 100 - fee;
        for (String id : members.ids()) {
            assertThat(members.bean(id, Ledger.class).total()).as(id).isEqualTo(total);
        }
    }

    private void assertFinished() {
        for (String id : members.ids()) {
            PATIENTLY.untilAsserted(() -> {
                assertThat(node(id).deployment().builds()).hasSize(3);
                assertThat(Set.copyOf(node(id).deployment().builds().values())).hasSize(1);
                assertThat(node(id).warnings())
                        .doesNotContainKeys("deploymentUnfinished", "diverged", "commandsDisabled", "checkSkipped");
            });
        }
    }

    private RaftNode node(String id) {
        return members.bean(id, RaftNode.class);
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    @EnableConfigurationProperties(Tariffs.class)
    static class Shop {
        @Bean
        @Deterministic("the same on every member")
        Reviewed reviewed(@Value("${shop.reviewed-fee:0}") long fee) {
            return new Reviewed(fee);
        }

        @Bean
        LongUnaryOperator afterFee(@Value("${shop.captured-fee:0}") long fee) {
            return amount -> amount - fee;
        }

        @Bean
        Surcharge surcharge(@Value("${shop.built-fee:0}") long fee) {
            return new SurchargeBuilder().fee(fee).build(Surcharge::new);
        }

        @Bean
        Ledger ledger(
                Reviewed reviewed,
                LongUnaryOperator afterFee,
                Tariffs tariffs,
                Surcharge surcharge,
                Environment environment) {
            return new Ledger(reviewed, afterFee, tariffs, surcharge, environment);
        }
    }

    record Reviewed(long fee) {}

    static class SurchargeBuilder {
        private long fee;

        SurchargeBuilder fee(long amount) {
            fee = amount;
            return this;
        }

        Surcharge build(LongFunction<Surcharge> factory) {
            return factory.apply(fee);
        }
    }

    static class Surcharge {
        final long fee;

        Surcharge(long fee) {
            this.fee = fee;
        }
    }

    @ConfigurationProperties("shop.bound")
    static class Tariffs {
        private final Map<String, Tariff> tariffs = new HashMap<>(Map.of("card", new Tariff()));

        public Map<String, Tariff> getTariffs() {
            return tariffs;
        }
    }

    static class Tariff {
        private long fee;

        public long getFee() {
            return fee;
        }

        public void setFee(long fee) {
            this.fee = fee;
        }
    }

    static class Ledger implements InitializingBean {
        /** Outlasts a restart, as the probes of an application's own tests do. */
        private static final List<Long> SEEN = new CopyOnWriteArrayList<>();

        private final List<Long> seen = SEEN;
        private final long startedOn = System.currentTimeMillis() / 2_000;
        private final Set<Long> listed = new HashSet<>();
        private final AtomicLong atomicFee = new AtomicLong();
        private final Surcharge surcharge;
        private final Reviewed reviewed;
        private final LongUnaryOperator afterFee;
        private final Tariffs tariffs;
        private final Environment environment;

        @Value("${shop.fee:0}")
        private long fee;

        @Value("${shop.till:${raftify.node-id}}")
        private String till = "";

        @Value("${shop.greeting:Hello}")
        private String greeting = "";

        private long tierFee;

        @ReplicatedState
        private final List<Long> booked = new ArrayList<>();

        Ledger(
                Reviewed reviewed,
                LongUnaryOperator afterFee,
                Tariffs tariffs,
                Surcharge surcharge,
                Environment environment) {
            this.surcharge = surcharge;
            this.reviewed = reviewed;
            this.afterFee = afterFee;
            this.tariffs = tariffs;
            this.environment = environment;
        }

        @Override
        public void afterPropertiesSet() {
            for (long amount : environment.getProperty("shop.listed-fees", long[].class, new long[0])) {
                listed.add(amount);
            }
            if (environment.getProperty("shop.tier", "gold").equals("basic")) {
                tierFee = 1;
            }
            atomicFee.set(environment.getProperty("shop.atomic-fee", Long.class, 0L));
        }

        @ReplicatedCommand("ledger.pay")
        public void pay(long amount) {
            if (amount < 0) {
                throw new IllegalArgumentException("Rejected by " + till + " of " + startedOn);
            }
            seen.add(amount);
            booked.add(afterFee.applyAsLong(amount)
                    - fee
                    - reviewed.fee()
                    - surcharge.fee
                    - tierFee
                    - atomicFee.get()
                    - (listed.contains(amount) ? 1 : 0)
                    - (environment.matchesProfiles("costly") ? 1 : 0)
                    - environment.getProperty("shop.looked-up-fee", Long.class, 0L)
                    - tariffs.getTariffs().getOrDefault("card", new Tariff()).getFee());
        }

        @ReplicatedQuery
        public long total() {
            return booked.stream().mapToLong(Long::longValue).sum();
        }

        @ReplicatedQuery
        public String greeting() {
            return greeting;
        }
    }
}
