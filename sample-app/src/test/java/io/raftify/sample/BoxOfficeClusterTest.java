package io.raftify.sample;

import static io.raftify.test.RaftifyAssertions.assertThatBean;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftify.replication.PendingTimers;
import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterNode;
import io.raftify.test.RaftClusterTest;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Iterator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.test.web.servlet.client.RestTestClient;

/** What the box office promises when a member is cut off, tested with the kit that applications have for it. */
@Tag("extended")
@RaftClusterTest(
        webEnvironment = WebEnvironment.RANDOM_PORT,
        properties = {"raftify.proposal.timeout=30s", "raftify.read.timeout=30s"})
class BoxOfficeClusterTest {

    @Test
    void theMajoritySellsOnWithoutTheLeaderAndNoSeatIsSoldTwice(RaftCluster cluster) {
        RaftClusterNode cutOff = cluster.leader();
        cutOff.bean(BoxOffice.class).sell(1, 1, "before", "Ada", null);

        cluster.cut(cutOff);
        BoxOffice majority = cluster.leader().bean(BoxOffice.class);
        Sale sale = majority.sell(1, 2, "meanwhile", "Grace", null);

        assertThat(majority.show(1).sold()).hasSize(2);
        assertThat(cutOff.bean(BoxOffice.class).showAsKnownHere(1).sold()).hasSize(1);

        cluster.heal();
        cluster.awaitAgreement();
        BoxOffice healed = cutOff.bean(BoxOffice.class);
        assertThat(healed.showAsKnownHere(1).sold()).hasSize(2).contains(new Show.SoldSeat(2, sale.ticket(), "Grace"));
        assertThatExceptionOfType(SeatTakenException.class).isThrownBy(() -> healed.sell(1, 2, "later", "Alan", null));
    }

    @Test
    void aHoldBlocksOtherOrdersAndItsExpiryIsStreamedByAnotherMember(RaftCluster cluster) throws IOException {
        BoxOffice boxOffice = cluster.leader().bean(BoxOffice.class);
        URLConnection connection = URI.create(
                        "http://127.0.0.1:" + cluster.follower().port() + "/shows/3/events")
                .toURL()
                .openConnection();
        connection.setReadTimeout(60_000);
        try (BufferedReader stream =
                new BufferedReader(new InputStreamReader(connection.getInputStream(), StandardCharsets.UTF_8))) {
            Iterator<String> shows = stream.lines()
                    .limit(30)
                    .filter(line -> line.startsWith("data:"))
                    .iterator();
            assertThat(shows.next()).contains("\"held\":[]");

            Instant until = boxOffice.hold(3, 1, "secret", null);
            assertThat(shows.next()).contains(until.toString()).doesNotContain("secret");
            assertThat(boxOffice.hold(3, 1, "secret", null)).isEqualTo(until);
            assertThatExceptionOfType(SeatTakenException.class)
                    .isThrownBy(() -> boxOffice.sell(3, 1, "other", "Alan", null));

            cluster.advance(BoxOffice.HOLD);
            assertThat(shows.next()).contains("\"held\":[]");
        }
        boxOffice.hold(3, 1, "other", null);
        boxOffice.sell(3, 1, "other", "Alan", null);
        assertThat(boxOffice.show(3).held()).isEmpty();
        assertThat(cluster.leader().bean(PendingTimers.class).size()).isZero();
    }

    @Test
    void theHistoryKeepsRefundedSales(RaftCluster cluster) {
        ShowController shows = cluster.leader().bean(ShowController.class);
        long first = shows.sell(4, 1, new ShowController.Order("a", "Ada")).ticket();
        shows.refund(4, 1, "a");
        shows.sell(4, 1, new ShowController.Order("b", "Grace"));

        SalesHistory history = cluster.follower().bean(SalesHistory.class);
        assertThat(history.page(null, first - 1, 1)).containsExactly(new SalesHistory.Ticket(first, 4, 1, "Ada"));
        assertThat(history.page(null, first, 10)).containsExactly(new SalesHistory.Ticket(first + 1, 4, 1, "Grace"));
    }

    @Test
    void everyNodeHasAWebServerOfItsOwn(RaftCluster cluster) {
        cluster.node("n1").bean(BoxOffice.class).sell(2, 1, "order", "Ada", null);

        assertThat(cluster.nodes()).extracting(RaftClusterNode::port).doesNotHaveDuplicates();
        for (RaftClusterNode node : cluster.nodes()) {
            RestTestClient.bindToServer()
                    .baseUrl("http://127.0.0.1:" + node.port())
                    .build()
                    .get()
                    .uri("/shows/2")
                    .exchange()
                    .expectStatus()
                    .isOk()
                    .expectBody()
                    .jsonPath("$.sold[0].buyer")
                    .isEqualTo("Ada");
        }
    }

    @Test
    void theBoxOfficeDoesTheSameWhereverTheLogIsApplied() {
        assertThatBean(BoxOffice.class).isDeterministicUnder(boxOffice -> {
            boxOffice.sell(1, 1, "a", "Ada", null);
            boxOffice.sell(1, 1, "a", "Ada", null);
            boxOffice.sell(2, 5, "b", "Grace", null);
            assertThatExceptionOfType(SeatTakenException.class)
                    .isThrownBy(() -> boxOffice.sell(1, 1, "c", "Alan", null));
            boxOffice.refund(1, 1, "a", null);
            boxOffice.sell(1, 1, "c", "Alan", null);
            boxOffice.show(1);
            boxOffice.showsWithSales();
        });
    }
}
