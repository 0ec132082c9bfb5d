package com.example.ledger;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.replication.StoredMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Component;

/** Append-only books of lines that start with a call's id. A line marked +EDIT is compiled only with that edit, and -EDIT only without. */
@Component
public class Ledger {

    public record Payment(String id, int amount) {} // -ARGUMENT_FIELD
    public record Payment(String id, int amount, String note) {} // +ARGUMENT_FIELD

    record Row(String line) {} // -STATE_FIELD
    record Row(String line, String remark) {} // +STATE_FIELD

    @ReplicatedState
    private final List<String> payments = new ArrayList<>();

    @ReplicatedState
    private final StoredMap<Integer, Row> receipts = StoredMap.create();

    @ReplicatedState
    private final List<Row> notes = new ArrayList<>();

    @ReplicatedState
    private final StoredMap<Integer, Row> stamps = StoredMap.create();

    @ReplicatedState
    private final List<String> reminders = new ArrayList<>();

    @Value("${ledger.note-suffix:}")
    private String noteSuffix;

    @ReplicatedCommand("ledger.pay") // -VERSION
    @ReplicatedCommand(value = "ledger.pay", version = 2) // +VERSION
    public String pay(Payment payment) {
        if (payment.amount() > 50) throw new ArithmeticException("LIMIT"); // +LIMIT
        Work.spend(); // +COSTLY
        String line = payment.id() + ":" + payment.amount(); // -REFACTORING
        String line = String.join(":", payment.id(), Integer.toString(payment.amount())); // +REFACTORING
        line += ":FEE"; // +FEE
        String result = book(line);
        result += " RESULT"; // +RESULT
        return result;
    }

    @ReplicatedCommand("ledger.refund") // +NEW_COMMAND
    public String refund(String id) { return book(id); } // +NEW_COMMAND

    private String book(String line) {
        payments.add(line);
        receipts.put(receipts.size(), row(line));
        return payments.size() + " " + line;
    }

    @ReplicatedCommand("ledger.note")
    public void note(String line) {
        line += ":SILENT_HEAP"; // +SILENT_HEAP
        notes.add(row(line + noteSuffix));
    }

    public record Tag(String name, int weight) {}

    public record Tags(Set<String> names, Set<Tag> weighted) {}

    @ReplicatedCommand("ledger.tag")
    public Tags tag(@IdempotencyKey String id) {
        notes.add(row(id));
        List<Tag> tags = IntStream.range(0, 12).mapToObj(weight -> new Tag(id, weight)).toList();
        return new Tags(Set.of("red", "green", "blue", "black", "white", id), Set.copyOf(tags));
    }

    @ReplicatedCommand("ledger.stamp")
    public void stamp(String line) {
        int key = 2 * stamps.size();
        line += ":SILENT_STORED"; // +SILENT_STORED
        key++; // +SILENT_STORED
        stamps.put(key, row(line));
    }

    @ReplicatedCommand("ledger.remind")
    public void remind(String id, CommandContext context) {
        context.schedule("ledger.due", id, Duration.ofSeconds(1));
    }

    @ReplicatedTimer("ledger.due")
    void due(String line, CommandContext context) {
        line += ":TIMER"; // +TIMER
        context.schedule("ledger.mail", line, Duration.ZERO);
        reminders.add(line);
    }

    @ReplicatedQuery
    public List<String> lines(String book) {
        return switch (book) {
            case "PAYMENTS" -> List.copyOf(payments);
            case "RECEIPTS" -> receipts.values().stream().map(Row::line).toList();
            case "NOTES" -> notes.stream().map(Row::line).toList();
            case "STAMPS" -> stamps.values().stream().map(Row::line).toList();
            case "REMINDERS" -> List.copyOf(reminders);
            default -> throw new IllegalArgumentException(book);
        };
    }

    // The size and the hash of the payments, without a scan that would hold up commands. The last line comes from the named book.
    @ReplicatedQuery // +COSTLY
    public String summary(String book) { // +COSTLY
        int size = book.equals("RECEIPTS") ? receipts.size() : payments.size(); // +COSTLY
        if (size == 0) return "0 " + List.of().hashCode(); // +COSTLY
        String last = book.equals("RECEIPTS") ? receipts.get(size - 1).line() : payments.get(size - 1); // +COSTLY
        return size + " " + (31 * payments.subList(0, size - 1).hashCode() + last.hashCode()); // +COSTLY
    } // +COSTLY

    private static Row row(String line) {
        return new Row(line); // -STATE_FIELD
        return new Row(line, null); // +STATE_FIELD
    }
}
