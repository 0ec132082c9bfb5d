package com.example.counter;

import io.raftify.node.ProposalRejectedException;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

@SpringBootApplication
public class CounterApplication {

    public static void main(String[] arguments) {
        SpringApplication.run(CounterApplication.class, arguments);
    }

    @Bean
    CommandLineRunner count(Counter counter) {
        return arguments -> System.out.println("Result: " + add(counter));
    }

    /** A rejected call has no effect. Calls are rejected until all members have started. */
    private static int add(Counter counter) throws InterruptedException {
        while (true) {
            try {
                return counter.add();
            } catch (ProposalRejectedException notYet) {
                Thread.sleep(100);
            }
        }
    }
}
