package io.raftify.docs;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.Deterministic;
import io.raftify.annotation.Deterministic.Kind;
import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReadConsistency;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.leadership.LeaderOnly;
import io.raftify.leadership.Leadership;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.ProposalRejectedException;
import io.raftify.replication.CommandOutcomes;
import io.raftify.replication.CommandUpcaster;
import io.raftify.replication.RetiredCommand;
import io.raftify.replication.SessionToken;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** The bean examples of the guides in docs/. */
final class ProgrammingModel {

    private ProgrammingModel() {}

    static class OutOfStockException extends RuntimeException {
        OutOfStockException(String sku) {
            super(sku);
        }
    }

    @Component
    static class Inventory {

        @ReplicatedState
        private final Map<String, Integer> stock = new TreeMap<>();

        @ReplicatedCommand("inventory.reserve")
        public int reserve(String sku, int quantity) {
            int left = stock.getOrDefault(sku, 0) - quantity;
            if (left < 0) {
                throw new OutOfStockException(sku);
            }
            stock.put(sku, left);
            return left;
        }

        @ReplicatedCommand("inventory.reserve-all")
        public void reserveAll(Map<String, Integer> quantities) {
            quantities.forEach(this::reserve);
        }

        @ReplicatedQuery
        public int available(String sku) {
            return stock.getOrDefault(sku, 0);
        }

        @ReplicatedQuery(value = ReadConsistency.BOUNDED, maxLag = "2s")
        public int recentlyAvailable(String sku) {
            return stock.getOrDefault(sku, 0);
        }

        @ReplicatedCommand("inventory.restock")
        public CompletableFuture<Integer> restock(String sku, int quantity) {
            return CompletableFuture.completedFuture(stock.merge(sku, quantity, Integer::sum));
        }

        @ReplicatedCommand(value = "inventory.count", timeout = "30s")
        public int count() {
            return stock.values().stream().mapToInt(Integer::intValue).sum();
        }
    }

    record Callers(Inventory inventory, CommandOutcomes outcomes) {

        int reserve(String sku, int quantity) throws Exception {
            try {
                return inventory.reserve(sku, quantity);
            } catch (OutcomeUnknownException unknown) {
                return (Integer) unknown.resolve();
            }
        }

        String describe(String commandId) {
            try {
                return "applied: " + outcomes.resolve(commandId);
            } catch (ProposalRejectedException notApplied) {
                return "not applied";
            } catch (OutcomeUnknownException stillUnknown) {
                return "still unknown";
            } catch (Exception business) {
                return "applied and threw: " + business.getMessage();
            }
        }

        String restock(String previousToken) {
            try (SessionToken session = SessionToken.resume(previousToken)) {
                inventory.restock("pen", 1).join();
                inventory.recentlyAvailable("pen"); // sees the restock
                return session.token();
            }
        }
    }

    static class Orders {

        @ReplicatedState
        private final List<String> orders = new ArrayList<>();

        @ReplicatedCommand("orders.place")
        public long place(@IdempotencyKey UUID orderId, String sku, int quantity) {
            orders.add(sku + " x " + quantity);
            return orders.size();
        }
    }

    record Token(UUID id, String owner, Instant validUntil) {}

    static class Tokens {

        @ReplicatedState
        private final Map<UUID, Token> issued = new LinkedHashMap<>();

        @ReplicatedCommand("tokens.issue")
        public Token issue(String owner, CommandContext context) {
            Token token = new Token(context.uuid(), owner, context.time().plus(Duration.ofHours(1)));
            issued.put(token.id(), token);
            return token;
        }
    }

    record Account(long cents) {}

    static class Theatre {

        @ReplicatedState(formerly = "seats")
        private final Map<Integer, String> places = new TreeMap<>();

        @ReplicatedState
        private final Map<Long, Account> accounts = new TreeMap<>();

        @ReplicatedState
        private final Map<String, Integer> amounts = new TreeMap<>();

        @ReplicatedCommand("theatre.open")
        public int open(int place, String name) {
            places.put(place, name);
            accounts.put((long) place, new Account(0));
            return total();
        }

        @Deterministic(value = "a sum, the order of its terms does not matter", ignore = Kind.ORDER)
        private int total() {
            return amounts.values().stream().mapToInt(Integer::intValue).sum();
        }
    }

    static class BoxOffice {

        @ReplicatedState
        private final Map<Integer, String> sold = new TreeMap<>();

        @ReplicatedState
        private final Map<String, Integer> salesBy = new TreeMap<>();

        @ReplicatedCommand(value = "box-office.sell", version = 2)
        public long sell(int seat, String buyer, @Nullable String channel) {
            sold.put(seat, buyer);
            if (channel != null) {
                salesBy.merge(channel, 1, Integer::sum);
            }
            return sold.size();
        }
    }

    static class Upcasters {

        @Bean
        RetiredCommand retiredHold() {
            return new RetiredCommand("box-office.hold");
        }

        @Bean
        CommandUpcaster addChannel() {
            return new CommandUpcaster("box-office.sell", 1, arguments -> arguments.addNull());
        }
    }

    @Component
    public static class Reminders {

        private final Leadership leadership;

        Reminders(Leadership leadership) {
            this.leadership = leadership;
        }

        @LeaderOnly
        @Scheduled(fixedDelay = 60_000)
        public void sendReminders() {
            leadership.token().ifPresent(this::sendWithFencingToken);
        }

        private void sendWithFencingToken(long token) {
            System.out.println("Sent with fencing token " + token);
        }
    }
}
