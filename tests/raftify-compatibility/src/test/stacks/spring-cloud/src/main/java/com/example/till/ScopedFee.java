package com.example.till;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.stereotype.Component;

@Component
@RefreshScope
public class ScopedFee {

    @Value("${shop.fee}")
    private int amount;

    public int amount() {
        return amount;
    }
}
