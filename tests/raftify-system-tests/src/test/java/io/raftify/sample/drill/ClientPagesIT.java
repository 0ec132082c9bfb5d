package io.raftify.sample.drill;

import static io.raftify.sample.drill.SeatMap.awaitSeat;
import static io.raftify.sample.drill.SeatMap.click;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.member.FreePorts;
import io.raftify.sample.Browser;
import io.raftify.sample.LocalTool;
import io.raftify.testing.QuickStart;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two client processes in two browsers while the leader's process is killed. Screenshots are left in the build directory. */
@NullMarked
@Tag("slow")
class ClientPagesIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final Options options = Options.parse(
            "client-pages", new String[] {"", "--jvm-options", String.join(" ", QuickStart.options("-Xmx512m"))});

    @Test
    void seatsSoldThroughOneClientAppearOnTheOtherWhileTheLeaderIsKilled() throws Exception {
        try (LocalTool driver = new LocalTool("chromedriver", "--port={port}");
                Browser buyer = new Browser(driver);
                Browser watcher = new Browser(driver);
                SampleCluster cluster = new SampleCluster(options)) {
            List<Integer> ports = FreePorts.find(5);
            for (int i = 0; i < 3; i++) {
                cluster.members().get(i).set("raftify.service.enabled=true");
                cluster.members().get(i).set("spring.grpc.server.port=" + ports.get(i));
            }
            String members =
                    ports.stream().limit(3).map(port -> "127.0.0.1:" + port).collect(joining(","));
            MemberProcess first = client("c1", ports.get(3), members);
            MemberProcess second = client("c2", ports.get(4), members);
            try {
                cluster.startAll();
                first.start();
                second.start();
                cluster.awaitReady(TIMEOUT);
                SampleCluster.await(
                        "both clients are ready",
                        TIMEOUT,
                        () -> first.client().ready() && second.client().ready());
                buyer.open(first.client().base());
                watcher.open(second.client().base());
                sellWhileMembersAreKilled(cluster, buyer, watcher);
            } finally {
                first.stop();
                second.stop();
            }
            assertThat(options.work().resolve("c1")).as("data directory").doesNotExist();
        }
    }

    /** It also has a member's id and data directory, which a client ignores. */
    private MemberProcess client(String id, int port, String members) {
        MemberProcess client = new MemberProcess(id, port, Map.of(), options);
        client.set("raftify.client.members=" + members);
        return client;
    }

    private static void sellWhileMembersAreKilled(SampleCluster cluster, Browser buyer, Browser watcher)
            throws Exception {
        watcher.awaitText("#through", "seen through a client");
        awaitSeat(buyer, 41, "free");
        hold(buyer, 41);
        click(buyer, 41);
        awaitSeat(watcher, 41, "sold to Ada, ticket 1");

        hold(buyer, 42);
        cluster.awaitLeader(TIMEOUT).kill();
        click(buyer, 42);
        awaitSeat(buyer, 42, "yours, ticket 2");
        awaitSeat(watcher, 42, "sold to Ada, ticket 2");

        hold(watcher, 43);
        click(watcher, 43);
        awaitSeat(buyer, 43, "sold to Ada, ticket 3");
        watcher.awaitText("#count", "3 of 200 sold, 0 held");
        watcher.awaitText("#members", "✓ Connected", "Not connected");
        watcher.screenshot("client-leader-killed");

        // Each page has learned of the other's seats from its event stream.
        assertThat(SeatMap.showRequests(watcher))
                .isNotEmpty()
                .allMatch(url -> url.endsWith("/43") || url.endsWith("/events"));

        cluster.killAll();
        watcher.awaitText("#banner", "This client reaches no member");
        watcher.screenshot("client-no-member");
    }

    private static void hold(Browser browser, int seat) throws Exception {
        click(browser, seat);
        awaitSeat(browser, seat, "held for you");
    }
}
