package com.example.baskets;

import java.util.List;
import org.immutables.value.Value;

@Value.Immutable
@Value.Style(jdkOnly = true)
public interface Basket {

    List<String> items();

    @Value.Default
    default int discount() {
        return 5;
    }
}
