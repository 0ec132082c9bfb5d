package com.example.till;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.stereotype.Component;

/** The map has no setter, so Spring Boot binds it in place. */
@Component
@ConfigurationProperties("shop")
public class Rates {

    private final Map<String, Integer> rates = new TreeMap<>();
    private Integer discount = 0;
    private List<String> freeItems = List.of();

    public Map<String, Integer> getRates() {
        return rates;
    }

    public Integer getDiscount() {
        return discount;
    }

    public void setDiscount(Integer discount) {
        this.discount = discount;
    }

    public List<String> getFreeItems() {
        return freeItems;
    }

    public void setFreeItems(List<String> freeItems) {
        this.freeItems = freeItems;
    }
}
