package io.raftify.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.test.ReplicatedBeanTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;

@Tag("extended")
@ReplicatedBeanTest(Inventory.class)
class InventoryTests {

    @Test
    void addsStock(@Autowired Inventory inventory) {
        inventory.add("pen", 5);
        assertThat(inventory.available("pen")).isEqualTo(5);
    }
}
