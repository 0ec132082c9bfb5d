package io.raftify.compatibility;

import static java.util.Objects.requireNonNull;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The bean whose state is in the recorded data. Keep its names, types and behavior unchanged. */
class Ledger {

    enum Direction {
        CREDIT,
        DEBIT
    }

    /** The time and id come from the log entry, so a replay must reproduce them. */
    record Receipt(int number, String key, BigDecimal amount, Direction direction, Instant time, UUID id) {}

    @ReplicatedState
    private final List<Receipt> receipts = new ArrayList<>();

    @ReplicatedState
    private final Map<Direction, BigDecimal> totals = new TreeMap<>();

    @ReplicatedState
    private int count;

    @ReplicatedCommand("ledger.post")
    public Receipt post(@IdempotencyKey String key, BigDecimal amount, @Nullable CommandContext context) {
        if (amount.signum() == 0) {
            throw new IllegalArgumentException("The amount is zero");
        }
        Direction direction = amount.signum() > 0 ? Direction.CREDIT : Direction.DEBIT;
        Receipt receipt = new Receipt(
                ++count, key, amount, direction, requireNonNull(context).time(), context.uuid());
        receipts.add(receipt);
        totals.merge(direction, amount, BigDecimal::add);
        return receipt;
    }

    @ReplicatedQuery
    public Statement statement() {
        return new Statement(new ArrayList<>(receipts), new TreeMap<>(totals), count);
    }

    record Statement(List<Receipt> receipts, Map<Direction, BigDecimal> totals, int count) {}
}
