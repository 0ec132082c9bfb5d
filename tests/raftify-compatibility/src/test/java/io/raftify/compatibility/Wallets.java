package io.raftify.compatibility;

import static java.util.Objects.requireNonNull;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Mutable entities in the heap, with a command that can throw after a write and does not state {@code atomic}. */
@NullMarked
class Wallets {

    /** Replaces the optional beans of the ledger application by this one. */
    static final String OPTION = "--spring.main.sources=" + Wallets.class.getName() + "," + Routes.class.getName();

    static final long OPENING_BALANCE = 1_000;

    static final class Wallet {
        long balance = OPENING_BALANCE;
    }

    record Totals(long money, long transfers) {}

    @ReplicatedState
    private final Map<Integer, Wallet> wallets = new HashMap<>();

    @ReplicatedState
    private long transfers;

    @ReplicatedCommand("wallets.open")
    public int open(int count) {
        while (wallets.size() < count) {
            wallets.put(wallets.size(), new Wallet());
        }
        return wallets.size();
    }

    @ReplicatedCommand("wallets.transfer")
    public void transfer(int from, int to, long amount) {
        requireNonNull(wallets.get(to)).balance += amount;
        Wallet source = requireNonNull(wallets.get(from));
        if (source.balance < amount) {
            throw new IllegalArgumentException("The balance is too low");
        }
        source.balance -= amount;
        transfers++;
    }

    @ReplicatedQuery
    public Totals totals() {
        return new Totals(
                wallets.values().stream().mapToLong(wallet -> wallet.balance).sum(), transfers);
    }

    @RestController
    static class Routes {

        private final Wallets wallets;

        Routes(Wallets wallets) {
            this.wallets = wallets;
        }

        @PostMapping("/wallets/{count}")
        int open(@PathVariable int count) {
            return wallets.open(count);
        }

        /** Returns false if the balance is too low. */
        @PostMapping("/wallets/{from}/{to}/{amount}")
        boolean transfer(@PathVariable int from, @PathVariable int to, @PathVariable long amount) {
            try {
                wallets.transfer(from, to, amount);
                return true;
            } catch (IllegalArgumentException refused) {
                return false;
            }
        }

        @GetMapping("/wallets")
        Totals totals() {
            return wallets.totals();
        }
    }
}
