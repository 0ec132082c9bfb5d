package io.raftify.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.node.RaftNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.webmvc.test.autoconfigure.WebMvcTest;
import org.springframework.context.annotation.Import;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** A web slice of an application whose production settings cannot be used in a test. */
@WebMvcTest(
        properties = {
            "raftify.proposal.max-size=1KB",
            "raftify.proposal.timeout=60s",
            "raftify.data-dir=${UNSET_DATA}/n1",
            "raftify.cluster.peers=${UNSET_PEERS}",
            "raftify.transport.ssl.bundle=members"
        })
@AutoConfigureTestMember
@Import({Stock.class, WebSliceTests.StockController.class})
@DirtiesContext
@Tag("extended")
class WebSliceTests {

    @Autowired
    MockMvcTester mvc;

    @Test
    void commandGoesThroughTheLog(@Autowired RaftNode node) {
        long before = node.status().lastIndex();

        assertThat(mvc.post().uri("/stock").content("pen")).hasBodyTextEqualTo("1");
        assertThat(node.status().lastIndex()).isGreaterThan(before);
    }

    @Test
    void rejectedCommandIsAProblemDetail() {
        assertThat(mvc.post().uri("/stock").content("x".repeat(2000)))
                .hasStatus(413)
                .bodyText()
                .contains("urn:problem:refused");
    }

    @RestController
    record StockController(Stock stock) {

        @PostMapping("/stock")
        int add(@RequestBody String thing) {
            return stock.add(thing, 1);
        }
    }
}
