package io.raftify.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.Attempt;
import io.raftify.annotation.CommandContext;
import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.LeaderEffect;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.node.DiskFullException;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.ProposalRejectedException;
import io.raftify.replication.StoredMap;
import io.raftify.seam.InternalNode;
import io.raftify.storage.SmallDisk;
import io.raftify.testing.LocalMembers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** Applications with a stored map, each on a small disk of its own. */
@NullMarked
final class FullDiskCluster {

    private final Map<String, SmallDisk> disks = new TreeMap<>();
    private final LocalMembers<ConfigurableApplicationContext> members = new LocalMembers<>();
    private final List<String> properties = new ArrayList<>(List.of(
            "server.port=0",
            "server.shutdown=immediate",
            "spring.grpc.server.enabled=false",
            "raftify.proposal.timeout=30s",
            "raftify.read.timeout=30s",
            "management.endpoints.web.exposure.include=raft,raftkeys",
            "management.endpoint.raft.access=unrestricted",
            "management.endpoint.raftkeys.access=unrestricted"));

    void start(Path root, int size, int diskMegabytes, String... settings) throws Exception {
        properties.addAll(List.of(settings));
        for (String name : LocalMembers.ids(size)) {
            disks.put(name, SmallDisk.mount(root.resolve(name), diskMegabytes));
        }
        disks.keySet().forEach(this::start);
        eventually().ignoreExceptions().until(() -> orders().size() == 0);
    }

    void start(String name, String... options) {
        Path dataDir = disk(name).directory().resolve("data");
        SpringApplicationBuilder builder = new SpringApplicationBuilder(Application.class)
                .registerShutdownHook(false)
                .properties(properties.toArray(String[]::new));
        members.start(name, () -> builder.run(members.arguments(name, dataDir, disks.keySet(), List.of(options))));
    }

    void restart(String name, String... arguments) {
        member(name).close();
        start(name, arguments);
    }

    static ConditionFactory eventually() {
        return await().atMost(Duration.ofMinutes(2)).pollInterval(Duration.ofMillis(20));
    }

    SmallDisk disk(String name) {
        return Objects.requireNonNull(disks.get(name));
    }

    WebMember member(String name) {
        return new WebMember(members.context(name));
    }

    List<InternalNode> nodes() {
        return disks.keySet().stream()
                .map(name -> members.context(name).getBean(InternalNode.class))
                .toList();
    }

    Orders orders() {
        return member("n1").context().getBean(Orders.class);
    }

    Mailer mailer() {
        return member("n1").context().getBean(Mailer.class);
    }

    /** Repeats a write until it has been rejected for so long that no snapshot or merge is about to free space. */
    DiskFullException fill(Consumer<Orders> write) {
        List<DiskFullException> rejections = new ArrayList<>();
        eventually().during(Duration.ofSeconds(4)).until(() -> {
            for (int i = 0; i < 20; i++) {
                try {
                    write.accept(orders());
                } catch (DiskFullException full) {
                    rejections.add(full);
                    return i == 0;
                } catch (ProposalRejectedException | OutcomeUnknownException beforeAllAreFull) {
                    return false;
                }
            }
            return false;
        });
        return rejections.get(rejections.size() - 1);
    }

    void awaitSpaceOnAll() {
        eventually().untilAsserted(() -> {
            long committed = nodes().stream()
                    .mapToLong(node -> node.status().commitIndex())
                    .max()
                    .orElseThrow();
            assertThat(nodes()).allSatisfy(node -> {
                assertThat(node.status().failure()).isNull();
                assertThat(node.status().storage().full()).isNull();
                assertThat(node.status().appliedIndex()).isEqualTo(committed);
            });
        });
    }

    void close() throws Exception {
        members.close();
        for (SmallDisk disk : disks.values()) {
            disk.close();
        }
    }

    static class Orders {

        @ReplicatedState
        private final StoredMap<Long, String> orders = StoredMap.create();

        @ReplicatedState
        private long next;

        @ReplicatedState
        private String heap = "";

        @ReplicatedCommand("orders.add")
        public void add(int count, String text) {
            for (int i = 0; i < count; i++) {
                orders.put(next++, text);
            }
        }

        /** Removes the orders of a range, except every tenth. The padding stands for a list of ids. */
        @ReplicatedCommand("orders.thin")
        public void thin(long from, int count, String padding) {
            for (long id = from; id < from + count; id++) {
                if (id % 10 != 0) {
                    orders.remove(id);
                }
            }
        }

        @ReplicatedCommand("orders.clear")
        public void clear() {
            orders.clear();
            orders.put(next++, "kept");
        }

        @ReplicatedCommand("orders.echo")
        public String echo(@IdempotencyKey String key, String text) {
            return text;
        }

        @ReplicatedCommand("orders.growHeap")
        public int growHeap(int bytes) {
            heap += "h".repeat(bytes);
            return heap.length();
        }

        @ReplicatedCommand("orders.plan")
        public void plan(@Nullable CommandContext context) {
            Objects.requireNonNull(context);
            context.schedule("orders.mail", "receipt", Duration.ofSeconds(2));
            context.schedule("orders.expire", "all", Duration.ofSeconds(2));
        }

        @ReplicatedTimer("orders.expire")
        void expire(String key, CommandContext context) {
            orders.clear();
        }

        @ReplicatedQuery
        public int size() {
            return orders.size();
        }
    }

    static class Mailer {

        private final AtomicInteger sent = new AtomicInteger();

        @LeaderEffect("orders.mail")
        void send(String key, Attempt attempt) {
            sent.incrementAndGet();
        }

        int sent() {
            return sent.get();
        }
    }

    @SpringBootConfiguration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {

        @Bean
        Orders orders() {
            return new Orders();
        }

        @Bean
        Mailer mailer() {
            return new Mailer();
        }
    }
}
