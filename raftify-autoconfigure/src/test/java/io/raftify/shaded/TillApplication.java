package io.raftify.shaded;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;

/** A member that runs one command for each line of its input, and prints the answer. */
@NullMarked
@EnableAutoConfiguration
@Import(TillApplication.Till.class)
public class TillApplication {

    static final String ANSWER = "answer: ";

    static class Till {

        @ReplicatedState
        private long sales;

        @ReplicatedState
        long lastSale;

        /** The context makes the bean name a class of raftify. */
        @ReplicatedCommand("till.sell")
        public long sell(CommandContext context) {
            lastSale = context.index();
            return ++sales;
        }
    }

    @SuppressWarnings("NullAway") // The proxy supplies the context.
    public static void main(String[] args) throws IOException {
        Till till = SpringApplication.run(TillApplication.class, args).getBean(Till.class);
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        while (input.readLine() != null) {
            try {
                System.out.println(ANSWER + "sale " + till.sell(null));
            } catch (RuntimeException failed) {
                System.out.println(ANSWER + failed);
            }
        }
    }
}
