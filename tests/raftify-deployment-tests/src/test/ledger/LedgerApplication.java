package com.example.ledger;

import io.raftify.annotation.Attempt;
import io.raftify.annotation.LeaderEffect;
import io.raftify.replication.CommandUpcaster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.stereotype.Component;

@SpringBootApplication(proxyBeanMethods = false)
public class LedgerApplication {

    public static void main(String[] args) {
        ProcessHandle.current().parent().orElseThrow().onExit().thenRun(() -> Runtime.getRuntime().halt(1));
        try {
            SpringApplication.run(LedgerApplication.class, args).getBean(Control.class).started = true;
        } catch (RuntimeException logged) {
            System.exit(1);
        }
    }

    @Bean // +VERSION
    CommandUpcaster firstPayments() { return new CommandUpcaster("ledger.pay", 1, arguments -> arguments); } // +VERSION

    @Component
    static class Mail {

        @Value("${ledger.mail}")
        String file;

        @LeaderEffect("ledger.mail")
        void send(String line, Attempt attempt) throws IOException {
            Files.writeString(Path.of(file), line + " " + attempt.id() + "\n", StandardOpenOption.APPEND);
        }
    }
}
