package io.raftify.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReadConsistency;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.RaftException;
import io.raftify.replication.CommandOutcomes;
import io.raftify.replication.StoredMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * Orders and customers that know each other, changed through all members while these are cut off, paused, killed and restarted
 * from snapshots. {@code -Draftify.test.round-count=100} plays so many rounds, {@code -Draftify.test.seed} one again.
 */
@Tag("slow")
@RaftClusterTest(
        classes = SharedObjectsRigTests.Shop.class,
        properties = {"raftify.snapshot.entries=50", "raftify.snapshot.bytes=10KB", "raftify.proposal.timeout=3s"})
class SharedObjectsRigTests {

    private static final int CLIENTS = 4;
    private static final int CALLS = 60;

    private record Given(UUID key, long order, String customer, long result) {}

    private final List<Given> acknowledged = new CopyOnWriteArrayList<>();
    private final LongAdder applied = new LongAdder();
    private final Queue<OutcomeUnknownException> unknown = new ConcurrentLinkedQueue<>();

    @Test
    void everyMemberHasEveryObjectOnceAndEveryChangeOnce(RaftCluster cluster) throws Exception {
        long seed = Long.getLong("raftify.test.seed", 1);
        int rounds = Integer.getInteger("raftify.test.round-count", 5);
        Random random = new Random(seed);
        for (int round = 1; round <= rounds; round++) {
            String fault = play(cluster, random);
            cluster.awaitAgreement();
            for (OutcomeUnknownException each = unknown.poll(); each != null; each = unknown.poll()) {
                String id = Objects.requireNonNull(each.commandId());
                count(() -> cluster.leader().bean(CommandOutcomes.class).resolve(id));
            }
            String what = "round " + round + ", " + fault + ", seed " + seed;
            System.out.println(what + ": " + applied.sum() + " changes");
            for (RaftClusterNode node : cluster.nodes()) {
                for (int retry = 0; retry < Math.min(10, acknowledged.size()); retry++) {
                    Given given = acknowledged.get(random.nextInt(acknowledged.size()));
                    long result = await().atMost(Duration.ofMinutes(1))
                            .pollDelay(Duration.ZERO)
                            .ignoreExceptionsInstanceOf(RaftException.class)
                            .until(
                                    () -> node.bean(Orders.class).give(given.key(), given.order(), given.customer()),
                                    Objects::nonNull);
                    assertThat(result).as("%s, retry on %s", what, node.id()).isEqualTo(given.result());
                }
                assertThat(node.bean(Orders.class).problem())
                        .as(what + ", " + node.id())
                        .isEmpty();
                assertThat(node.bean(Orders.class).changes())
                        .as(what + ", " + node.id())
                        .isEqualTo(applied.sum());
            }
        }
    }

    private String play(RaftCluster cluster, Random random) throws Exception {
        RaftClusterNode victim = random.nextBoolean() ? cluster.awaitLeader() : cluster.follower();
        int fault = random.nextInt(4);
        ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
        List<Future<?>> done = new ArrayList<>();
        for (int client = 0; client < CLIENTS; client++) {
            Random calls = new Random(random.nextLong());
            done.add(clients.submit(() -> call(cluster, calls)));
        }
        Thread.sleep(random.nextInt(200)); // the rig's own clock: the fault comes while they call
        switch (fault) {
            case 0 -> cluster.cut(victim);
            case 1 -> cluster.pause(victim);
            case 2 -> cluster.kill(victim);
            default -> cluster.stop(victim);
        }
        for (Future<?> client : done) {
            client.get();
        }
        clients.shutdown();
        switch (fault) {
            case 0 -> cluster.heal();
            case 1 -> cluster.resume(victim);
            default -> cluster.restart(victim);
        }
        return List.of("cut off", "paused", "killed", "stopped").get(fault) + " " + victim.id();
    }

    private void call(RaftCluster cluster, Random random) {
        for (int i = 0; i < CALLS; i++) {
            RaftClusterNode node =
                    cluster.nodes().get(random.nextInt(cluster.nodes().size()));
            long order = random.nextInt(40);
            String customer = "c" + random.nextInt(5);
            UUID key = new UUID(random.nextLong(), random.nextLong());
            if (random.nextInt(8) == 0) {
                count(() -> node.bean(Orders.class).giveAndFail(order, customer));
            } else {
                count(() -> acknowledged.add(
                        new Given(key, order, customer, node.bean(Orders.class).give(key, order, customer))));
            }
        }
    }

    private interface Change {
        @Nullable Object make() throws Exception;
    }

    private void count(Change change) {
        try {
            change.make();
            applied.increment();
        } catch (ProposalRejectedException | IllegalStateException notApplied) {
            // By a member that is stopped, too, or rolled back.
        } catch (OutcomeUnknownException later) {
            unknown.add(later);
        } catch (Exception unexpected) {
            throw new AssertionError(unexpected);
        }
    }

    static final class Customer {
        private final String name;
        private final Set<Order> orders = new HashSet<>();

        Customer(String name) {
            this.name = name;
        }
    }

    static final class Order {
        private final long id;
        private @Nullable Customer customer;
        private int given;

        Order(long id) {
            this.id = id;
        }
    }

    static class Orders {

        @ReplicatedState
        private final Map<Long, Order> byId = new HashMap<>();

        @ReplicatedState
        private final Map<String, Customer> customers = new HashMap<>();

        @ReplicatedState
        private @Nullable Order last;

        @ReplicatedState
        private long changes;

        /** Repeats {@link Order#given}, so the two differ if they are ever at different log indexes. */
        @ReplicatedState
        private final StoredMap<Long, Integer> timesGiven = StoredMap.create();

        @ReplicatedCommand("orders.give")
        public long give(@IdempotencyKey UUID key, long id, String to) {
            return assign(id, to);
        }

        @ReplicatedCommand(value = "orders.give-and-fail", atomic = true)
        public long giveAndFail(long id, String to) {
            throw new IllegalStateException("rolling back change " + assign(id, to));
        }

        private long assign(long id, String to) {
            timesGiven.merge(id, 1, Integer::sum);
            Order order = byId.computeIfAbsent(id, Order::new);
            if (order.customer != null) {
                order.customer.orders.remove(order);
            }
            order.customer = customers.computeIfAbsent(to, Customer::new);
            order.customer.orders.add(order);
            order.given++;
            last = order;
            return ++changes;
        }

        @ReplicatedQuery
        public long changes() {
            return changes;
        }

        /** Empty if every object is there once. */
        @ReplicatedQuery(ReadConsistency.LOCAL)
        public String problem() {
            int owned = 0;
            int given = 0;
            for (Customer customer : customers.values()) {
                for (Order order : customer.orders) {
                    owned++;
                    if (byId.get(order.id) != order || order.customer != customer || !customer.orders.contains(order)) {
                        return "order " + order.id + " of " + customer.name + " is there twice";
                    }
                }
            }
            Map<Long, Integer> inHeap = new TreeMap<>();
            for (Order order : byId.values()) {
                given += order.given;
                inHeap.put(order.id, order.given);
            }
            if (!inHeap.equals(timesGiven)) {
                return "the heap has " + inHeap + ", but the stored map " + new TreeMap<>(timesGiven);
            }
            boolean lastIsOne = last == null || byId.get(last.id) == last;
            return owned == byId.size() && given == changes && lastIsOne
                    ? ""
                    : owned + " of " + byId.size() + " orders have an owner, " + given + " of " + changes + " changes, "
                            + lastIsOne;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Shop {

        @Bean
        Orders orders() {
            return new Orders();
        }
    }
}
