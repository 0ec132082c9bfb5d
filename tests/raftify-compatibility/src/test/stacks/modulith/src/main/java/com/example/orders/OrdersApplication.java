package com.example.orders;

import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

@SpringBootApplication
public class OrdersApplication {

    public static void main(String[] arguments) {
        SpringApplication.run(OrdersApplication.class, arguments);
    }

    @Bean
    CommandLineRunner place(Orders orders, Listeners listeners) {
        return arguments -> {
            for (int i = 0; i < 3; i++) {
                orders.place(null);
            }
            System.out.println("Result: " + listeners.awaitThree());
        };
    }
}
