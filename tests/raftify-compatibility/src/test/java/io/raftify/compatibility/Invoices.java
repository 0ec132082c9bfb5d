package io.raftify.compatibility;

import static java.util.Objects.requireNonNull;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.replication.StoredIndex;
import io.raftify.replication.StoredMap;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The indexes, sealed values and recurring timers in the recorded data of format level 3. Keep its names, types and behavior
 * unchanged.
 */
class Invoices {

    /** A rate at which a task runs only once. */
    static final String ONCE = "36500d";

    static final String MONTHLY = "0 0 2 1 * *";
    static final String ZONE = "Europe/Paris";

    sealed interface Payment {
        record Card(String number, long limit) implements Payment {}

        record Transfer(String iban, Optional<String> reference) implements Payment {}

        enum Cash implements Payment {
            COINS,
            NOTES
        }
    }

    sealed interface Receipt {
        record Accepted(int number) implements Receipt {}

        record AlreadyPaid(Payment earlier) implements Receipt {}
    }

    record Invoice(String buyer, BigDecimal amount, Payment payment) {}

    record ByBuyer(String buyer) {}

    record ByAmount(BigDecimal amount, String buyer) {}

    record Paid(String key, Payment payment) {}

    static final class Declined extends RuntimeException {

        final Payment payment;

        Declined(Payment payment) {
            super("The amount is negative");
            this.payment = payment;
        }
    }

    @ReplicatedState
    private final StoredMap<String, Invoice> invoices = StoredMap.create();

    private final StoredIndex<ByBuyer, String, Invoice> byBuyer = invoices.index(ByBuyer.class);
    private final StoredIndex<ByAmount, String, Invoice> byAmount = invoices.index(ByAmount.class);

    @ReplicatedState
    private final List<Payment> payments = new ArrayList<>();

    /** What each task has done: the times of its runs, or the key and id of its effects. */
    @ReplicatedState
    private final Map<String, List<String>> runs = new TreeMap<>();

    @ReplicatedCommand("invoices.pay")
    public Receipt pay(@IdempotencyKey String id, String key, Invoice invoice, @Nullable CommandContext context) {
        if (invoice.amount().signum() < 0) {
            throw new Declined(invoice.payment());
        }
        Invoice earlier = invoices.putIfAbsent(key, invoice);
        if (earlier != null) {
            return new Receipt.AlreadyPaid(earlier.payment());
        }
        payments.add(invoice.payment());
        requireNonNull(context).publish(new Paid(key, invoice.payment()));
        return new Receipt.Accepted(payments.size());
    }

    /** Removes one invoice and gives another to its buyer, so that index rows are deleted and moved. Schedules a reminder. */
    @ReplicatedCommand("invoices.refund")
    public void refund(@IdempotencyKey String id, String removed, String moved, @Nullable CommandContext context) {
        String buyer = requireNonNull(invoices.remove(removed)).buyer();
        Invoice old = requireNonNull(invoices.get(moved));
        invoices.put(moved, new Invoice(buyer, old.amount(), old.payment()));
        requireNonNull(context).schedule("invoices.remind", moved, Duration.ZERO);
    }

    @ReplicatedTimer(value = "invoices.audit", fixedRate = ONCE)
    void audit(String time) {
        note("invoices.audit", time);
    }

    @ReplicatedTimer(value = "invoices.close", cron = MONTHLY, zone = ZONE, catchUp = true)
    void close(String time) {
        note("invoices.close", time);
    }

    @ReplicatedTimer(value = "invoices.tick", fixedRate = "${invoices.tick:-}", catchUp = true)
    void tick(String time) {
        note("invoices.tick", time);
    }

    /** Ignores a repetition, because an effect runs at least once. */
    @ReplicatedCommand("invoices.done")
    public void done(String task, String run) {
        if (!runs.getOrDefault(task, List.of()).contains(run)) {
            note(task, run);
        }
    }

    private void note(String task, String run) {
        runs.computeIfAbsent(task, unused -> new ArrayList<>()).add(run);
    }

    @ReplicatedQuery
    public List<String> runs(String task) {
        return List.copyOf(runs.getOrDefault(task, List.of()));
    }

    /** Uses lookups as well as scans, so that it depends on how index keys are both written and read. */
    @ReplicatedQuery
    public List<String> content() {
        List<String> content = new ArrayList<>();
        invoices.forEach((key, invoice) -> content.add("invoice " + key + " " + invoice));
        invoices.values().stream()
                .map(Invoice::buyer)
                .distinct()
                .forEach(buyer -> content.add("buyer " + buyer + " "
                        + byBuyer.get(new ByBuyer(buyer)).map(Map.Entry::getKey).toList()));
        content.add("amounts " + byAmount.descending().map(Map.Entry::getKey).toList());
        content.add("payments " + payments);
        return content;
    }
}
