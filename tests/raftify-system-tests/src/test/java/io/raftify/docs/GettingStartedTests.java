package io.raftify.docs;

import static io.raftify.test.RaftifyAssertions.assertThatBean;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.test.ReplicatedBeanTest;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.test.web.servlet.assertj.MockMvcTester;

@Tag("extended")
@ReplicatedBeanTest(Inventory.class)
class GettingStartedTests {

    @Test
    void controllerReadsWhatItWrote(@Autowired Inventory inventory) {
        MockMvcTester http = MockMvcTester.of(new InventoryController(inventory));

        assertThat(http.post().uri("/stock/ink?quantity=5")).hasBodyTextEqualTo("5");
        assertThat(http.get().uri("/stock/ink")).hasBodyTextEqualTo("5");
    }

    @Test
    void inventoryReplaysItsRecording(@TempDir Path directory) {
        assertThatBean(Inventory.class).recordTo(directory, inventory -> inventory.add("pen", 500));

        assertThatBean(Inventory.class).replays(directory);
    }

    @Test
    void inventoryIsDeterministic() {
        assertThatBean(Inventory.class).isDeterministicUnder(inventory -> {
            inventory.add("pen", 5);
            inventory.add("ink", 2);
        });
    }
}
