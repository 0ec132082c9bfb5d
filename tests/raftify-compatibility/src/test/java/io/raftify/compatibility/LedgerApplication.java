package io.raftify.compatibility;

import io.raftify.node.RaftNode;
import java.math.BigDecimal;
import java.util.Map;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** The application that runs on both a release and this version. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
class LedgerApplication {

    public static void main(String[] arguments) {
        // Do not outlive a test JVM that was killed.
        var unused = ProcessHandle.current()
                .parent()
                .orElseThrow()
                .onExit()
                .thenRun(() -> Runtime.getRuntime().halt(1));
        SpringApplication.run(LedgerApplication.class, arguments);
    }

    @Bean
    Ledger ledger() {
        return new Ledger();
    }

    @RestController
    static class Routes {

        private final Ledger ledger;

        Routes(Ledger ledger) {
            this.ledger = ledger;
        }

        @PostMapping("/ledger/{key}")
        Ledger.Receipt post(@PathVariable String key) {
            return ledger.post(key, BigDecimal.TEN, null);
        }

        @GetMapping("/ledger")
        Ledger.Statement statement() {
            return ledger.statement();
        }

        @GetMapping("/library")
        Map<String, String> library() {
            return Map.of(
                    "location",
                    RaftNode.class
                            .getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toString());
        }
    }
}
