package com.example.baskets;

import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

@SpringBootApplication
public class BasketsApplication {

    public static void main(String[] arguments) {
        SpringApplication.run(BasketsApplication.class, arguments);
    }

    @Bean
    CommandLineRunner save(Baskets baskets) {
        return arguments -> {
            baskets.save("c-1", ImmutableBasket.builder().addItems("pen", "ink").build());
            System.out.println("Result: " + baskets.describe("c-1"));
        };
    }
}
