package io.raftify.docs;

import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

@RestController
record InventoryController(Inventory inventory) {

    @PostMapping("/stock/{sku}")
    int add(@PathVariable String sku, @RequestParam int quantity) {
        return inventory.add(sku, quantity);
    }

    @GetMapping("/stock/{sku}")
    int available(@PathVariable String sku) {
        return inventory.available(sku);
    }
}
