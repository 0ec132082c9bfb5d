package com.example.till;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.context.annotation.Configuration;

/** Spring generates a subclass of a configuration class, so Spring Cloud does not recognize the name of this class. */
@Configuration
@ConfigurationProperties("shop")
public class Fees {

    private int fee;

    /** No command reads this property. */
    private String banner = "";

    public int getFee() {
        return fee;
    }

    public void setFee(int fee) {
        this.fee = fee;
    }

    public String getBanner() {
        return banner;
    }

    public void setBanner(String banner) {
        this.banner = banner;
    }
}
