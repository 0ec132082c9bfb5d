package io.raftify.docs;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.replication.ClientCustomizer;
import io.raftify.replication.ImportReplicatedBean;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.SecurityContextHolder;

/** The snippets of docs/clients.md. */
@NullMarked
public final class ClientExamples {

    private ClientExamples() {}

    public interface Stock {

        @ReplicatedCommand("stock.add")
        int add(String sku, int quantity);

        @ReplicatedQuery
        int available(String sku);
    }

    @Configuration
    @ImportReplicatedBean(name = "stock", type = Stock.class)
    public static class StockClient {}

    @Configuration
    public static class Credentials {

        @Bean
        ClientCustomizer tokenRelay() {
            return () -> {
                Authentication user = SecurityContextHolder.getContext().getAuthentication();
                Object token = user != null ? user.getCredentials() : System.getenv("SERVICE_TOKEN");
                return Map.of("authorization", "Bearer " + token);
            };
        }
    }
}
