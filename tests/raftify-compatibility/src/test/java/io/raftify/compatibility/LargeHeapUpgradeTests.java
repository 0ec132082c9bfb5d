package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Upgrades a cluster of the last release with a large heap state, and raises it to level 5. No call is repeated or may fail. */
@Tag("slow")
@NullMarked
class LargeHeapUpgradeTests {

    private static final int WALLETS = 1_000_000;
    private static final long SEED = Long.getLong("raftify.test.seed", 1);

    @Test
    void noCallFailsAndAnExceptionThenUndoesItsCommand() throws Exception {
        System.out.println("-Draftify.test.seed=" + SEED);
        List<String> options = List.of(Wallets.OPTION, "--raftify.service.enabled=true");
        try (MixedCluster cluster = new MixedCluster("large-heap-upgrade", options, "1500m")) {
            cluster.foundOnTheRelease(4);
            MemberProcess first = cluster.members().get(0);
            first.call("POST", "/wallets/" + WALLETS);
            cluster.startClients(Wallets.OPTION);

            try (Transfers load = new Transfers(cluster.clients())) {
                for (MemberProcess member : cluster.members()) {
                    load.awaitProgress();
                    cluster.restart(member, cluster.current());
                }
                load.awaitProgress();
                cluster.assertLevel(4);
                raise(first);
                cluster.assertLevel(5);
                load.awaitProgress();
                for (MemberProcess client : cluster.clients()) {
                    assertThat(client.call("POST", "/wallets/1/2/" + WALLETS).asBoolean())
                            .as("a transfer of more than the balance")
                            .isFalse();
                }

                long acknowledged = load.finish();
                cluster.members().forEach(member -> assertTotals(member, acknowledged));
            }
        }
    }

    private static void raise(MemberProcess member) throws Exception {
        HttpResponse<String> unconfirmed = member.http().send("POST", "/actuator/raft/upgrade");
        assertThat(unconfirmed.statusCode()).as(unconfirmed.body()).isEqualTo(409);
        assertThat(unconfirmed.body()).contains("wallets.transfer");
        member.call("POST", "/actuator/raft/upgrade?confirm=true");
    }

    private static void assertTotals(MemberProcess member, long acknowledged) {
        JsonNode totals = member.call("GET", "/wallets");
        assertThat(totals.path("money").asLong()).isEqualTo(WALLETS * Wallets.OPENING_BALANCE);
        assertThat(totals.path("transfers").asLong()).isEqualTo(acknowledged);
        assertThat(member.log()).content(StandardCharsets.ISO_8859_1).doesNotContainIgnoringCase("diverged");
    }

    /** One caller for each client moves single units between random wallets. */
    private static final class Transfers implements AutoCloseable {

        private final ExecutorService threads = Executors.newCachedThreadPool();
        private final List<Future<?>> callers = new ArrayList<>();
        private final AtomicLong acknowledged = new AtomicLong();
        private volatile boolean stopped;

        Transfers(List<MemberProcess> clients) {
            for (MemberProcess client : clients) {
                Random random = new Random(SEED + callers.size());
                callers.add(threads.submit(() -> {
                    while (!stopped) {
                        String path = "/wallets/" + random.nextInt(WALLETS) + "/" + random.nextInt(WALLETS) + "/1";
                        assertThat(client.http().json("POST", path).asBoolean()).isTrue();
                        acknowledged.incrementAndGet();
                    }
                    return null;
                }));
            }
        }

        void awaitProgress() {
            long target = acknowledged.get() + 500;
            await().atMost(LocalCluster.TIMEOUT).until(() -> {
                for (Future<?> caller : callers) {
                    if (caller.isDone()) {
                        caller.get();
                    }
                }
                return acknowledged.get() >= target;
            });
        }

        /** Returns the number of transfers. */
        long finish() throws Exception {
            stopped = true;
            for (Future<?> caller : callers) {
                caller.get(LocalCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            }
            System.out.println(acknowledged + " transfers");
            return acknowledged.get();
        }

        @Override
        public void close() {
            stopped = true;
            threads.shutdownNow();
        }
    }
}
