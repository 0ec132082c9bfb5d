package io.raftify.sample.drill;

import static io.raftify.sample.drill.SeatMap.awaitSeat;
import static io.raftify.sample.drill.SeatMap.click;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.sample.Browser;
import io.raftify.sample.LocalTool;
import io.raftify.testing.QuickStart;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A seat hold in two browsers while the leader's process is killed. Screenshots are left in the build directory. */
@NullMarked
@Tag("slow")
class SeatHoldIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @Test
    void holdAndExpiryReachThePagesOfTheSurvivors() throws Exception {
        String[] arguments = {"seat-hold", "--jvm-options", String.join(" ", QuickStart.options("-Xmx512m"))};
        try (LocalTool driver = new LocalTool("chromedriver", "--port={port}");
                Browser buyer = new Browser(driver);
                Browser watcher = new Browser(driver);
                SampleCluster cluster = new SampleCluster(Options.parse(arguments[0], arguments))) {
            cluster.startAll();
            cluster.awaitReady(TIMEOUT);
            MemberProcess leader = cluster.awaitLeader(TIMEOUT);
            List<MemberProcess> survivors = cluster.members().stream()
                    .filter(member -> !member.equals(leader))
                    .toList();
            buyer.open(survivors.get(0).client().base());
            watcher.open(survivors.get(1).client().base());
            awaitSeat(buyer, 42, "free");
            awaitSeat(watcher, 42, "free");

            Instant clicked = Instant.now();
            click(buyer, 42);
            awaitSeat(buyer, 42, "held for you");
            awaitSeat(watcher, 42, "held until");

            leader.kill();
            watcher.awaitText("#banner", leader.id() + " is down");
            click(watcher, 43);
            awaitSeat(watcher, 43, "held for you");
            click(watcher, 43);
            awaitSeat(buyer, 43, "sold to");
            buyer.screenshot("seat-held");

            awaitSeat(watcher, 42, "free");
            Duration held = Duration.between(clicked, Instant.now());
            System.out.println("The seat was free again after " + held.toMillis() + " ms");
            assertThat(held).isGreaterThan(Duration.ofSeconds(59));
            awaitSeat(buyer, 42, "free");
            buyer.awaitText("#said", "Your hold on seat 42 has expired.");
            buyer.screenshot("seat-expired");

            // The buyer's page has learned all this from its event stream.
            assertThat(SeatMap.showRequests(buyer))
                    .isNotEmpty()
                    .allMatch(url -> url.endsWith("/holds/42") || url.endsWith("/events"));
        }
    }
}
