package io.raftify.deployment;

import io.raftify.deployment.Answer.Kind;
import io.raftify.deployment.Call.Verb;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Compares the answers with the final books. A book's order is the only possible linearization of its calls, so no search is needed. */
final class Audit {

    /** A write of line n has rank 2n, and a read of n lines 2n + 1. */
    private record Ranked(Call call, int rank, long end) {}

    private final List<Call> calls;
    private final Map<Book, List<String>> books;

    Audit(List<Call> calls, Map<Book, List<String>> books) {
        this.calls = calls;
        this.books = books;
    }

    static String idOf(String line) {
        return line.split(":", 2)[0];
    }

    /** The answers that are no longer true or not linearizable. */
    List<String> violations() {
        List<String> found = new ArrayList<>();
        books.forEach((book, lines) -> check(book, lines, found));
        calls.stream()
                .filter(call -> call.answer().kind() == Kind.UNEXPECTED)
                .forEach(call -> found.add("unexpected exception: " + call));
        return found;
    }

    private void check(Book book, List<String> lines, List<String> found) {
        Map<String, Integer> numbers = new HashMap<>();
        for (int i = 0; i < lines.size(); i++) {
            if (numbers.put(idOf(lines.get(i)), i + 1) != null) {
                found.add("applied twice: " + lines.get(i) + " in " + book);
            }
        }
        List<Ranked> ranked = new ArrayList<>();
        for (Call call : calls) {
            Answer answer = call.answer();
            if (call.verb() == Verb.READ) {
                if (call.book() == book && answer.returned()) {
                    int size = Integer.parseInt(answer.text().split(" ", 2)[0]);
                    if (size > lines.size()
                            || !answer.text()
                                    .equals(size + " " + lines.subList(0, size).hashCode())) {
                        found.add("read a state that was taken back: " + call);
                    }
                    ranked.add(new Ranked(call, 2 * size + 1, call.end()));
                }
            } else if (call.book() == (book == Book.RECEIPTS ? Book.PAYMENTS : book)) {
                Integer number = numbers.remove(call.id());
                if (number != null) {
                    checkBooked(call, number + " " + lines.get(number - 1), found);
                    ranked.add(new Ranked(
                            call,
                            2 * number,
                            answer.returned() && book != Book.REMINDERS ? call.end() : Long.MAX_VALUE));
                } else if (answer.returned()) {
                    found.add("acknowledged but not in " + book + ": " + call);
                }
            }
        }
        numbers.keySet().forEach(id -> found.add("never called: " + id + " in " + book));
        checkOrder(ranked, found);
    }

    private static void checkBooked(Call call, String booked, List<String> found) {
        Answer answer = call.answer();
        if (!answer.returned() && answer.kind() != Kind.UNKNOWN) {
            found.add("refused but booked: " + call);
        } else if (answer.returned()
                && call.book() == Book.PAYMENTS
                && !(answer.text() + " ").startsWith(booked + " ")) {
            found.add("booked differently, as " + booked + ": " + call);
        }
    }

    private static void checkOrder(List<Ranked> ranked, List<String> found) {
        Queue<Ranked> byEnd = new PriorityQueue<>(Comparator.comparingLong(Ranked::end));
        byEnd.addAll(ranked);
        ranked.sort(Comparator.comparingLong(each -> each.call.start()));
        // Of the calls that have ended before the current one starts, this one has the highest rank.
        Ranked highest = null;
        for (Ranked later : ranked) {
            while (!byEnd.isEmpty() && byEnd.element().end < later.call.start()) {
                Ranked ended = byEnd.remove();
                if (highest == null || ended.rank > highest.rank) {
                    highest = ended;
                }
            }
            if (highest != null && highest.rank > later.rank) {
                found.add("not linearizable: " + later.call + " after " + highest.call);
            }
        }
    }

    /** The failed calls that both versions can make, or that a majority supported. */
    List<Call> failures() {
        return calls.stream()
                .filter(call -> call.answer().failed())
                .filter(call -> !call.premature() || call.answer().kind() != Kind.UNSUPPORTED)
                .toList();
    }

    /** Whether the edit applied, for each period in turn. Calls that overlap may be decided in either order. */
    List<Boolean> periods(Edit edit) {
        Set<String> marked = books.values().stream()
                .flatMap(List::stream)
                .filter(line -> line.contains(edit.name()))
                .map(Audit::idOf)
                .collect(Collectors.toSet());
        Predicate<Call> applied =
                call -> marked.contains(call.id()) || call.answer().text().contains(edit.name());
        List<Boolean> periods = new ArrayList<>();
        Call first = null;
        for (Call call : calls.stream()
                .filter(each -> each.reveals(edit))
                .sorted(Comparator.comparingLong(Call::end))
                .toList()) {
            if (first == null || (call.start() > first.end() && applied.test(call) != applied.test(first))) {
                first = call;
                periods.add(applied.test(call));
            }
        }
        return periods;
    }
}
