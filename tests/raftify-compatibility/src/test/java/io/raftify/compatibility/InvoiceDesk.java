package io.raftify.compatibility;

import io.raftify.annotation.Deterministic;
import io.raftify.compatibility.Invoices.Invoice;
import io.raftify.compatibility.Invoices.Payment;
import io.raftify.replication.PendingTimers;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.context.event.EventListener;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Uses what came with preview 4: indexes, sealed values, dead letters and recurring tasks. */
@RestController
class InvoiceDesk {

    /** Adds this bean and those that it uses to the ledger application, beside the {@link Features}. */
    static final String OPTION = Features.OPTION + ",invoices";

    private final Invoices invoices;
    private final PendingTimers timers;
    private final Map<String, String> events = new ConcurrentHashMap<>();

    InvoiceDesk(Invoices invoices, PendingTimers timers) {
        this.invoices = invoices;
        this.timers = timers;
    }

    /** Leaves three invoices and a dead letter, and describes the outcomes. A repetition returns the stored outcomes. */
    @PostMapping("/invoices/{key}")
    List<String> use(@PathVariable String key) {
        Payment transfer = new Payment.Transfer("DE02", Optional.of("größe-" + key));
        List<String> outcomes = List.of(
                pay(key + "-a", key + "-1", new Invoice("ann", new BigDecimal("1.50"), new Payment.Card("4111", 700))),
                pay(key + "-b", key + "-2", new Invoice("円", new BigDecimal("1.5"), transfer)),
                pay(key + "-c", key + "-3", new Invoice("bob", BigDecimal.TEN, Payment.Cash.NOTES)),
                pay(key + "-d", key + "-4", new Invoice("ann", BigDecimal.ZERO, Payment.Cash.COINS)),
                pay(key + "-e", key + "-2", new Invoice("bob", BigDecimal.ONE, Payment.Cash.COINS)),
                pay(key + "-f", key + "-5", new Invoice("bob", BigDecimal.valueOf(-1), transfer)));
        invoices.refund(key + "-g", key + "-4", key + "-3", null);
        return outcomes;
    }

    private String pay(String id, String key, Invoice invoice) {
        try {
            return invoices.pay("invoice-" + id, key, invoice, null).toString();
        } catch (Invoices.Declined declined) {
            return "Declined " + declined.payment;
        }
    }

    @GetMapping("/invoices")
    List<String> invoices() {
        return invoices.content();
    }

    @GetMapping("/invoices/runs/{task}")
    List<String> runs(@PathVariable String task) {
        return invoices.runs(task);
    }

    /** Describes the dead letters, and the recurring tasks that run only once. Not available on a client. */
    @GetMapping("/invoices/tasks")
    List<String> tasks() {
        List<String> content = new ArrayList<>();
        for (String task : List.of("invoices.audit", "invoices.report")) {
            // Being linearizable, this read also brings the member's timers up to date.
            content.add("recurring " + task + " ran " + invoices.runs(task) + ", next "
                    + timers.details(task).nextRun());
        }
        for (PendingTimers.RowDetails dead : timers.deadLetters("invoices.remind", PendingTimers.MAX_LISTED)) {
            PendingTimers.Row row = dead.row();
            content.add("dead " + row.key() + " " + dead.id() + " " + row.due() + " " + row.index() + " "
                    + row.failures() + " " + dead.lastError());
        }
        return content;
    }

    /** Whether the tasks have nothing left to do, after {@link #use} was called with this many keys. */
    @GetMapping("/invoices/settled/{keys}")
    boolean isSettled(@PathVariable int keys) {
        return !invoices.runs("invoices.audit").isEmpty()
                && !invoices.runs("invoices.report").isEmpty()
                && timers.task("invoices.report").pending() == 0
                && timers.details("invoices.close").nextRun() != null
                && timers.details("invoices.remind").deadLetters() == keys;
    }

    @Deterministic(value = "only a record for the tests", ignore = Deterministic.Kind.EVENTS)
    @EventListener
    void on(Invoices.Paid paid) {
        events.put(paid.key(), paid.payment().toString());
    }

    /** The payment of each event that this process has received. */
    @GetMapping("/invoices/events")
    Map<String, String> events() {
        return Map.copyOf(events);
    }
}
