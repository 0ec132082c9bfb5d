package com.example.baskets;

import org.immutables.value.Value;

/** With two defaults, the generated class has a transient field. */
@Value.Immutable
@Value.Style(jdkOnly = true)
public interface Delivery {

    @Value.Default
    default int days() {
        return 2;
    }

    @Value.Default
    default int price() {
        return 4;
    }
}
