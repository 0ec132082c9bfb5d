package io.raftify.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.test.web.servlet.client.RestTestClient;

/** Orders for any seat. The properties are those of {@link BoxOfficeOverHttpTest}, so that both share one application. */
@Tag("extended")
@NullMarked
@SpringBootTest(
        webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
        properties = {
            "raftify.standalone=true",
            "raftify.node-id=alone",
            "raftify.data-dir=",
            "raftify.proposal.timeout=30s",
            "raftify.read.timeout=30s"
        })
class AnySeatTests {

    private static final int SHOW = 77;

    @Test
    void ordersGetFreeSeatsUntilTheShowIsSoldOut(@LocalServerPort int port, @Autowired BoxOffice boxOffice) {
        RestTestClient http = RestTestClient.bindToServer()
                .baseUrl("http://127.0.0.1:" + port)
                .build();
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> http.get()
                        .uri("/actuator/health/readiness")
                        .exchange()
                        .expectStatus()
                        .isOk());
        boxOffice.hold(SHOW, 1, "holder", null);

        assertSeat(http, "first", 2);
        assertSeat(http, "first", 2);
        for (int seat = 3; seat <= BoxOffice.SEATS; seat++) {
            assertThat(boxOffice.sellAny(SHOW, "order-" + seat, "Ada", null)).isInstanceOf(Purchase.Sold.class);
        }
        order(http, "late")
                .expectStatus()
                .isEqualTo(HttpStatus.CONFLICT)
                .expectBody()
                .jsonPath("$.held")
                .isEqualTo(1);
        assertSeat(http, "holder", 1);
        assertThat(boxOffice.sellAny(SHOW, "late", "Ada", null)).isEqualTo(new Purchase.SoldOut(0));
    }

    private static void assertSeat(RestTestClient http, String orderId, int seat) {
        order(http, orderId)
                .expectStatus()
                .isCreated()
                .expectBody()
                .jsonPath("$.seat")
                .isEqualTo(seat);
    }

    private static RestTestClient.ResponseSpec order(RestTestClient http, String orderId) {
        return http.post()
                .uri("/shows/{show}/seats", SHOW)
                .contentType(MediaType.APPLICATION_JSON)
                .body(Map.of("orderId", orderId, "buyer", "Ada"))
                .exchange();
    }
}
