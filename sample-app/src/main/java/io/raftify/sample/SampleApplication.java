package io.raftify.sample;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** Start it three times, with the profiles {@code n1}, {@code n2} and {@code n3}, or as a client with {@code raftify.client.members}. */
@SpringBootApplication
class SampleApplication {

    public static void main(String[] args) {
        SpringApplication.run(SampleApplication.class, args);
    }
}
