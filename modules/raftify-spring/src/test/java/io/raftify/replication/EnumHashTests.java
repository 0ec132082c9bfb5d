package io.raftify.replication;

import static io.raftify.replication.CheckedApp.assertRefused;
import static io.raftify.replication.CheckedApp.assertStarts;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** The hash code of an enum constant differs in each JVM, and so does every hash that includes it. */
@NullMarked
@Tag("extended")
class EnumHashTests {

    private final Path directory;

    EnumHashTests(@TempDir Path directory) {
        this.directory = directory;
    }

    private ApplicationContextRunner orders(String code) throws IOException {
        return new CheckedApp(directory, """
                public enum Status { OPEN, PAID }
                public record Key(String id, Status status) {}
                public record Route(List<Key> keys) {}
                public record Name(String id, int number) {}
                public static class Order {
                    String id; Status status;
                    public int hashCode() { return hash(); }
                    private int hash() { return Objects.hash(id, status); }
                    public boolean equals(Object other) { return other instanceof Order order && order.hashCode() == hashCode() && order.id.equals(id); }
                }
                public static class Invoice {
                    String id; Status status;
                    public int hashCode() { return Objects.hash(id, status.name()); }
                    public boolean equals(Object other) { return other instanceof Invoice invoice && invoice.id.equals(id); }
                }
                public static class Orders {
                    @ReplicatedState final Map<Key, Order> byKey = new LinkedHashMap<>();
                    @ReplicatedState final Set<Order> open = new LinkedHashSet<>();
                    @ReplicatedState int tag;
                    @ReplicatedCommand("tag") public void tag(String id, Status status, Order order, Invoice invoice, Route route) { %s }
                }
                """.formatted(code)).context("Orders");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "tag = Objects.hash(id, status);",
                "tag = Objects.hashCode(status);",
                "tag = Math.floorMod(new Key(id, status).hashCode(), 1024);",
                "tag = route.hashCode();",
                "tag = order.hashCode();"
            })
    void hashThatIncludesAnEnumIsRefused(String code) throws IOException {
        assertRefused(orders(code), "uses the identity of an object");
    }

    @Test
    void hashTablesAndHashesOfNamesAreAccepted() throws IOException {
        assertStarts(orders("""
                byKey.put(new Key(id, status), order);
                open.add(order);
                tag = Objects.hash(id, status.name(), status.ordinal()) + new Name(id, 1).hashCode() + invoice.hashCode();
                """));
    }
}
