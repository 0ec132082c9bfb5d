package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.ReadConsistency;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.CommandUpcaster;
import io.raftify.replication.UnsupportedCommandException;
import io.raftify.seam.InternalNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;

/** Members that run two builds of an application, one after the other and beside each other. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class RollingUpgradeTests {

    private static final Duration DEADLINE = Duration.ofSeconds(30);

    @TempDir
    Path directory;

    @Test
    void membersAreUpgradedOneByOneAndANewCommandWaitsForAMajority(CapturedOutput output) {
        // With snapshots, so that some members begin from what the former build made of an entry and others apply it
        // again.
        try (Members members = new Members(3, directory, OldBuild.class, "raftify.snapshot.entries=3").start()) {
            assertThat(accepted(() -> members.bean("n1", OldInventory.class).add("a", 2)))
                    .isEqualTo(2);

            upgrade(members, "n1");
            NewInventory upgraded = members.bean("n1", NewInventory.class);
            awaitHeard(members, "n1");
            assertThatExceptionOfType(UnsupportedCommandException.class)
                    .isThrownBy(() -> upgraded.audit("ann"))
                    .withMessageContaining("command 'inventory.audit' version 1")
                    .satisfies(refused -> {
                        assertThat(refused.command()).isEqualTo("inventory.audit");
                        assertThat(refused.version()).isEqualTo(1);
                        assertThat(refused.lacking()).containsExactly("n2", "n3");
                        assertThat(refused.unheard()).isEmpty();
                    });
            assertThatExceptionOfType(UnsupportedCommandException.class)
                    .isThrownBy(() -> upgraded.add("a", 1, "north"))
                    .withMessageContaining("command 'inventory.add' version 2");
            assertThat(upgraded.remove("a", 1)).as("a command that all have").isEqualTo(1);

            members.stop("n1");
            members.runs("n1", OldBuild.class).start("n1");
            assertThat(members.bean("n1", OldInventory.class).add("a", 3))
                    .as("the former build goes on where the new one was")
                    .isEqualTo(4);
            assertThat(members.status("n1").parked()).isNull();

            upgrade(members, "n1");
            upgrade(members, "n2");
            // The old build still writes version 1, and members with the new one apply it too.
            assertThat(members.bean("n3", OldInventory.class).add("b", 7)).isEqualTo(7);
            awaitHeard(members, "n2");
            NewInventory second = members.bean("n2", NewInventory.class);
            assertThat(accepted(() -> second.audit("ann"))).isEqualTo(1);

            upgrade(members, "n3");
            assertThat(accepted(() -> second.add("a", 5, "north"))).isEqualTo(9);
            for (String id : members.ids()) {
                NewInventory inventory = members.bean(id, NewInventory.class);
                assertThat(inventory.available("a")).isEqualTo(9);
                assertThat(inventory.at("north")).isEqualTo(5);
                assertThat(inventory.auditors()).isEqualTo(1);
            }
            assertStatesAreComparedAndEqual(members, second, output);
        }
    }

    private static void assertStatesAreComparedAndEqual(
            Members members, NewInventory inventory, CapturedOutput output) {
        for (int i = 0; i < 1_000; i++) {
            inventory.add("a", 1, "north");
        }
        InternalNode leader = members.bean(members.leader(), InternalNode.class);
        await().alias("a mark and a seal follow the last command")
                .atMost(DEADLINE)
                .until(() ->
                        leader.commands(leader.status().appliedIndex() - 1, 2).isEmpty());
        for (String id : members.ids()) {
            assertThat(members.bean(id, NewInventory.class).at("north")).isEqualTo(1_005);
            assertThat(members.bean(id, InternalNode.class).warnings()).doesNotContainKeys("statesDiffer", "diverged");
        }
        assertThat(output).doesNotContain("is not deterministic");
    }

    @Test
    void newCommandNeedsNoMemberThatIsDown() {
        try (Members members = new Members(3, directory, NewBuild.class)) {
            members.start();
            assertThat(accepted(() -> members.bean("n1", NewInventory.class).add("a", 1, "main")))
                    .isEqualTo(1);
            members.close();

            members.startOnly("n1", "n2");
            NewInventory inventory = members.bean("n1", NewInventory.class);
            assertThat(accepted(() -> inventory.add("a", 1, "main"))).isEqualTo(2);
            assertThat(accepted(() -> inventory.audit("ann"))).isEqualTo(1);

            members.start("n3");
            assertThat(members.bean("n3", NewInventory.class).auditors()).isEqualTo(1);
        }
    }

    private static void upgrade(Members members, String id) {
        members.stop(id);
        members.runs(id, NewBuild.class).start(id);
    }

    private static void awaitHeard(Members members, String by) {
        await().alias(by + " knows the builds of the others")
                .atMost(DEADLINE)
                .until(() -> members.ids().stream()
                        .filter(id -> !id.equals(by))
                        .allMatch(id -> members.bean(by, InternalNode.class).announced(id, "build") != null));
    }

    /** A member that was just started again is judged by its former build until the others have heard of the new one. */
    private static int accepted(Callable<Integer> call) {
        Integer[] result = new Integer[1];
        await().atMost(DEADLINE)
                .ignoreExceptionsMatching(UnsupportedCommandException.class::isInstance)
                .until(() -> {
                    result[0] = call.call();
                    return true;
                });
        return result[0];
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class OldBuild {

        @Bean
        OldInventory inventory() {
            return new OldInventory();
        }
    }

    static class OldInventory {

        @ReplicatedState
        private final Map<String, Integer> stock = new HashMap<>();

        @ReplicatedCommand("inventory.add")
        public int add(String sku, int quantity) {
            return stock.merge(sku, quantity, Integer::sum);
        }

        @ReplicatedCommand("inventory.remove")
        public int remove(String sku, int quantity) {
            return stock.merge(sku, -quantity, Integer::sum);
        }

        @ReplicatedQuery
        public int available(String sku) {
            return stock.getOrDefault(sku, 0);
        }

        @ReplicatedQuery(ReadConsistency.LOCAL)
        public int lastKnown(String sku) {
            return stock.getOrDefault(sku, 0);
        }
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class NewBuild {

        @Bean
        NewInventory inventory() {
            return new NewInventory();
        }

        @Bean
        CommandUpcaster addHadNoWarehouse() {
            return new CommandUpcaster("inventory.add", 1, arguments -> arguments.addNull());
        }
    }

    static class NewInventory {

        @ReplicatedState
        private final Map<String, Integer> stock = new HashMap<>();

        @ReplicatedState
        private final Map<String, Integer> warehouses = new HashMap<>();

        @ReplicatedState
        private final Map<String, Integer> auditors = new HashMap<>();

        @ReplicatedCommand(value = "inventory.add", version = 2)
        public int add(String sku, int quantity, @Nullable String warehouse) {
            // Entries of version 1 do what they did there: some members have applied them with the former build.
            if (warehouse != null) {
                warehouses.merge(warehouse, quantity, Integer::sum);
            }
            return stock.merge(sku, quantity, Integer::sum);
        }

        @ReplicatedCommand("inventory.remove")
        public int remove(String sku, int quantity) {
            return stock.merge(sku, -quantity, Integer::sum);
        }

        @ReplicatedCommand("inventory.audit")
        public int audit(String auditor) {
            return auditors.merge(auditor, 1, Integer::sum);
        }

        @ReplicatedQuery
        public int available(String sku) {
            return stock.getOrDefault(sku, 0);
        }

        @ReplicatedQuery
        public int at(String warehouse) {
            return warehouses.getOrDefault(warehouse, 0);
        }

        @ReplicatedQuery
        public int auditors() {
            return auditors.size();
        }
    }
}
