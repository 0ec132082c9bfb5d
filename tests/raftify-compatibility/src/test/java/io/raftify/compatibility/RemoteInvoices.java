package io.raftify.compatibility;

import io.grpc.InsecureChannelCredentials;
import io.raftify.autoconfigure.ConditionalOnClient;
import io.raftify.client.CallFailedException;
import io.raftify.client.RaftClient;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import org.springframework.core.env.Environment;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** Calls the {@link Invoices} and the {@link Ledger} with JSON, through the {@link RaftClient} of a release or of this version. */
@RestController
@ConditionalOnClient
class RemoteInvoices implements AutoCloseable {

    static final String CARD = "{\"@type\":\"Card\",\"number\":\"4111\",\"limit\":7}";

    private final RaftClient client;
    private final Ledger ledger;

    RemoteInvoices(Environment environment, Ledger ledger) {
        this.ledger = ledger;
        client = new RaftClient(
                List.of(environment.getRequiredProperty("raftify.client.members", String[].class)),
                InsecureChannelCredentials.create(),
                Duration.ofSeconds(30));
    }

    @PostMapping(path = "/remote/{id}/{key}", produces = MediaType.APPLICATION_JSON_VALUE)
    String pay(@PathVariable String id, @PathVariable String key) {
        return client.call(
                "invoices.pay",
                "[\"%s\", \"%s\", {\"buyer\": \"eve\", \"amount\": 2.50, \"payment\": %s}]".formatted(id, key, CARD));
    }

    /** Without a key, only the client keeps its own retries from being applied twice. */
    @PostMapping("/unkeyed/bean/{amount}")
    Ledger.Receipt postThroughBean(@PathVariable int amount) {
        return ledger.post(null, BigDecimal.valueOf(amount), null);
    }

    @PostMapping(path = "/unkeyed/json/{amount}", produces = MediaType.APPLICATION_JSON_VALUE)
    String postAsJson(@PathVariable int amount) {
        return client.call("ledger.post", "[null, " + amount + "]");
    }

    @ExceptionHandler
    @ResponseStatus(HttpStatus.SERVICE_UNAVAILABLE)
    String unavailable(CallFailedException failure) {
        return failure.toString();
    }

    @Override
    public void close() {
        client.close();
    }
}
