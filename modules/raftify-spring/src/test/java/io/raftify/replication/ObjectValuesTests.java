package io.raftify.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.HashMultimap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.BeanUtils;
import org.springframework.test.util.ReflectionTestUtils;

/** Values that a tree does not hold: what is refused, and what happens to them when the application changes. */
@NullMarked
@Tag("extended")
class ObjectValuesTests {

    private static final String STATUS = """
        static final class Status {
            static final Status OPEN = new Status("open");
            final String label;
            private Status(String label) { this.label = label; }
        }
        record Row(Set<Status> all) { Row { all = Set.copyOf(all); } }
        public static class Tickets {
            @ReplicatedState Status status;
            @ReplicatedState final StoredMap<Long, Row> rows = StoredMap.create();
            @ReplicatedCommand("open") public void open() { status = Status.OPEN; rows.put(1L, new Row(Set.of(status))); }
            @ReplicatedQuery public String state() { return (status == Status.OPEN) + " " + rows.get(1L).all().contains(Status.OPEN); }
        }
        """;

    private static final String ORDERS = """
        static class Order { int total = 7; List<Line> lines = List.of(), returned = List.of(); Set<Line> set = new HashSet<>(); }
        static class Line { Order order; int number; BigDecimal price; }
        public static class Orders {
            @ReplicatedState String last = "";
            @ReplicatedCommand(value = "save", version = 1) public void save(Order order) {
                order.lines.add(new Line());
                last = order.total + " " + order.returned.size() + " " + numbers(order);
            }
            @ReplicatedQuery public String last() { return last; }
            static String numbers(Order order) { return order.set.stream().map(line -> line.number).toList().toString(); }
            static Order sample(String price) {
                Order order = new Order();
                for (int i = 0; i < 20; i++) {
                    Line line = new Line();
                    line.order = order;
                    line.number = i;
                    line.price = new BigDecimal(price);
                    order.set.add(line);
                }
                return order;
            }
        }
        """;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    @Test
    void constantSurvivesARestartAnEditAndARename() throws IOException {
        new CompiledApp(directory, STATUS).run("Tickets", first -> {
            first.call("open");
            for (String source : List.of(
                    STATUS, STATUS.replace("Status(\"open\")", "Status(\"new\")"), STATUS.replace("OPEN", "NEW"))) {
                new CompiledApp(directory, source).run("Tickets", next -> {
                    next.node().restore(first.node().writeSnapshot());
                    assertThat(next.call("state")).isEqualTo("true true");
                });
            }
        });
    }

    @Test
    void lowerLevelKeepsAConstantInTheHeapAndItsRowsAsReleased() throws IOException {
        new CompiledApp(directory, STATUS).run("Tickets", member -> {
            member.node().setFormatLevel(3);
            member.call("open");
            member.node().restore(member.node().writeSnapshot());
            assertThat(member.call("state")).isEqualTo("true false");
        });
    }

    @Test
    void graphArrivesModifiableInItsOrderAndWithinTheBounds() throws IOException {
        CompiledApp app = new CompiledApp(directory, ORDERS);
        app.run("Orders", member -> {
            Object order = app.call("Orders", "sample", "1");
            member.call("save", order);
            assertThat(member.call("last")).isEqualTo("7 0 " + app.call("Orders", "numbers", order));
            assertThatThrownBy(() -> member.call("save", app.call("Orders", "sample", "1e300000000")))
                    .isInstanceOf(UnsupportedArgumentException.class);
        });
    }

    @Test
    void upcasterMovesAGraphButCannotReadIt() throws IOException {
        CompiledApp before = new CompiledApp(directory, ORDERS);
        CompiledApp after = new CompiledApp(
                directory,
                ORDERS.replace("version = 1", "version = 2")
                        .replace("save(Order", "save(int count, Order")
                        .replace("int total = 7", "long total"));
        before.run("Orders", first -> {
            first.call("save", before.call("Orders", "sample", "1"));
            byte[] entry = first.node().entries().get(0);
            after.run(
                    after.context("Orders")
                            .withBean(
                                    CommandUpcaster.class,
                                    () -> new CommandUpcaster("save", 1, arguments -> arguments.insert(0, 1))),
                    "Orders",
                    next -> {
                        next.node().arrives(entry).join();
                        assertThat(next.call("last")).isEqualTo(first.call("last"));
                    });
            after.run(
                    after.context("Orders")
                            .withBean(
                                    CommandUpcaster.class,
                                    () -> new CommandUpcaster(
                                            "save",
                                            1,
                                            arguments -> arguments.insert(
                                                    0,
                                                    arguments
                                                            .get(0)
                                                            .path("total")
                                                            .asInt(0)))),
                    "Orders",
                    next -> assertThatThrownBy(() -> next.node().arrives(entry).join())
                            .hasMessageContaining("can only move or drop"));
        });
    }

    @Test
    void oneStartNamesEveryProblemOnce() throws IOException {
        new CompiledApp(directory, """
        static class Entity { Date created; Object any; Entity parent; tools.jackson.databind.JsonNode json; }
        public static class One {
            @ReplicatedState List<Entity> all = new ArrayList<>();
            @ReplicatedState Thread thread;
                    @ReplicatedState com.google.common.collect.Table<String, String, Entity> table;
            @ReplicatedCommand("save") public Entity save(Entity entity, List<?> extra) { return entity; }
        }
        public static class Two {
            @ReplicatedState com.google.protobuf.Timestamp time;
            @ReplicatedCommand("tag") public void tag(com.google.common.collect.HashMultimap<String, String> tags) {}
        }
        """)
                .context("One", "Two")
                .run(context -> assertThat(context)
                        .getFailure()
                        .isInstanceOf(ReplicatedBeanException.class)
                        .message()
                        .containsOnlyOnce("Entity.created")
                        .containsOnlyOnce("Entity.any")
                        .contains(
                                "'extra'",
                                "'thread'",
                                "ValueConverter<JsonNode, String>",
                                "ValueConverter<Timestamp, String>",
                                "HashMultimap keeps its content in transient fields")
                        .doesNotContain("seal it"));
    }

    @Test
    void transientContentIsRejectedAndACacheIsOmitted() throws IOException {
        CompiledApp app = new CompiledApp(directory, """
        static class Post {
            static final Post DRAFT = new Post();
            com.google.common.collect.HashMultimap<String, String> tags;
            transient Object cache;
        }
        public static class Posts {
            @ReplicatedState int count;
            @ReplicatedCommand("add") public boolean add(Post post) { count++; return post.cache == null; }
        }
        """);
        app.run("Posts", member -> {
            Object post = BeanUtils.instantiateClass(app.type("Post"));
            HashMultimap<String, String> tags = HashMultimap.create();
            ReflectionTestUtils.setField(post, "tags", tags);
            ReflectionTestUtils.setField(post, "cache", new Object());
            assertThat(member.call("add", post)).isEqualTo(true);

            tags.put("a", "b");
            assertThatThrownBy(() -> member.call("add", post))
                    .isInstanceOf(UnsupportedArgumentException.class)
                    .hasMessageContaining("HashMultimap keeps its content");
            assertThat(member.node().warnings().get("inexactValues")).contains("HashMultimap", "Post.DRAFT");
        });
    }
}
