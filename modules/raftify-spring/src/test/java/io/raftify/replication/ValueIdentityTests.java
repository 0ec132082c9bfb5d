package io.raftify.replication;

import static io.raftify.replication.CheckedApp.assertRefused;
import static io.raftify.replication.CheckedApp.assertStarts;
import static io.raftify.replication.ReplicationTestSupport.findings;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** A snapshot turns a value into a copy, so {@code ==} gives another answer on a member that has restored one. */
@Tag("extended")
@NullMarked
class ValueIdentityTests {

    private static final String COMMAND = "@ReplicatedCommand(\"%s\")";

    private final Path directory;

    ValueIdentityTests(@TempDir Path directory) {
        this.directory = directory;
    }

    /** Has one method for each condition, so that one start checks them all. */
    private ApplicationContextRunner shop(String annotation, List<String> conditions) throws IOException {
        String methods = IntStream.range(0, conditions.size())
                .mapToObj(i -> "%s public boolean %s(Long id, Long other) { return %s; }\n"
                        .formatted(annotation.replace("%s", nameOf(i)), nameOf(i), conditions.get(i)))
                .collect(Collectors.joining());
        return new CheckedApp(directory, """
                public enum Status { NEW, PAID }
                public record Seat(int row) {
                    Seat atLeast(int min) { return row >= min ? this : new Seat(min); }
                    public boolean equals(Object other) { return this == other || other instanceof Seat seat && row == seat.row; }
                    public int hashCode() { return row; }
                }
                public static class Order {
                    Long customerId; long total; String state; Status status; Boolean paid; BigDecimal fee; UUID key;
                    Long getCustomerId() { return customerId; }
                }
                public static class Shop {
                    @ReplicatedState final List<Order> orders = new ArrayList<>();
                    @ReplicatedState final Map<Long, Long> totals = new TreeMap<>();
                    @ReplicatedState final List<Seat> seats = new ArrayList<>();
                    @ReplicatedState final StoredMap<Long, String> names = StoredMap.create();
                    @ReplicatedState String[] board = new String[9];
                    @ReplicatedState Order last = new Order();
                    @ReplicatedState Seat held = new Seat(1);
                    @ReplicatedCommand("clear") public void clear() { orders.clear(); }
                    %s
                }
                """.formatted(methods)).context("Shop");
    }

    private ApplicationContextRunner bookings(String booking) throws IOException {
        return new CheckedApp(directory, booking + """
                public static class Hotel {
                    @ReplicatedState final List<Booking> bookings = new ArrayList<>();
                    @ReplicatedCommand("rename") public void rename(String guest) { bookings.add(bookings.getFirst().withGuest(guest)); }
                }
                """).context("Hotel");
    }

    /** Lombok's {@code @With} generates this method. Only the identity of a class can show which branch has run. */
    @Test
    void aCopyThatIsSkippedForTheSameValueIsAcceptedOnlyInARecord() throws IOException {
        String with = "Booking withGuest(String next) { return guest == next ? this : new Booking(next); }";

        CheckedApp.assertStarts(bookings("record Booking(String guest) { " + with + " }"));
        CheckedApp.assertRefused(
                bookings("static class Booking { String guest; Booking(String guest) { this.guest = guest; } " + with
                        + " }"),
                "compares a value with ==");
        CheckedApp.assertRefused(
                bookings("record Booking(String guest) { " + with.replace("? this", "? null") + " }"),
                "compares a value with ==");
    }

    private static String nameOf(int method) {
        return "is" + method + "Same";
    }

    @Test
    void comparingAValueOfTheStateByIdentityFailsTheStart() throws IOException {
        List<String> conditions = List.of(
                "last.customerId == id",
                "orders.getFirst().customerId != last.customerId",
                "orders.stream().anyMatch(order -> order.getCustomerId() == id)",
                "last.state == \"NEW\"",
                "seats.getFirst() == held",
                "totals.get(id) == totals.get(other)",
                "names.get(id) == \"Ann\"",
                "board[0] == board[1]",
                "last.fee == BigDecimal.ZERO",
                "last.key == orders.getFirst().key",
                "last.state.equals(\"NEW\") && last.customerId == id");

        String findings = findings(shop(COMMAND, conditions));

        assertThat(IntStream.range(0, conditions.size())
                        .filter(i -> !findings.contains(nameOf(i)))
                        .mapToObj(conditions::get))
                .as("the conditions without a finding")
                .isEmpty();
    }

    @Test
    void aQueryIsCheckedToo() throws IOException {
        assertRefused(
                shop("@ReplicatedQuery", List.of("last.customerId == id")), "compares a value with ==", "Use equals.");
    }

    @Test
    void aComparisonThatARestoreCannotChangeStarts() throws IOException {
        assertStarts(shop(
                COMMAND,
                List.of(
                        "last.customerId == null || null == last.state",
                        "last.status == Status.NEW || last.status == orders.getFirst().status",
                        "last.paid == Boolean.TRUE || last.paid == orders.getFirst().paid",
                        "last.total == id || last.customerId == 7L",
                        "last == orders.getFirst()",
                        "id == other",
                        "last.customerId == id || (id != null && id.equals(last.customerId))",
                        "last.getCustomerId() == totals.get(id) || Objects.equals(last.getCustomerId(), totals.get(id))",
                        "last.state == \"NEW\" || \"NEW\".equalsIgnoreCase(last.state)",
                        "held.equals(seats.getFirst()) || seats.contains(held)",
                        "held.atLeast(3) != held")));
    }

    @Test
    void aReviewSuppressesTheFinding() throws IOException {
        String review = "@Deterministic(value = \"the ids are small\", ignore = Kind.IDENTITY) ";
        assertStarts(shop(review + COMMAND, List.of("last.customerId == id")));
    }
}
