package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.checking;
import static io.raftify.replication.ReplicationTestSupport.failure;
import static io.raftify.replication.ReplicationTestSupport.findings;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** A check that sees more than that of an earlier release does not keep a correct bean from starting. */
@NullMarked
@Tag("extended")
@SuppressWarnings("NullAway.Init")
class WiderChecksTests {

    private static final String MODEL = """
            package model;
            import java.util.*;
            import java.util.function.IntSupplier;
            public class Model {
                public static class Settings { public List<String> names() { return new ArrayList<>(); } }
                public static class Tags { public Set<Long> ids; }
                public static class Sums {
                    public static long of(long id) {
                        Tags tags = new Tags();
                        tags.ids = new HashSet<>(List.of(id));
                        return tags.ids.iterator().next();
                    }
                }
                public static class Totals {
                    public final int sum;
                    public Totals(IntSupplier counter, List<Integer> ids) {
                        sum = ids.stream().mapToInt(id -> id * counter.getAsInt()).sum();
                    }
                }
                public static class Deferred {
                    public final IntSupplier later;
                    public Deferred(IntSupplier counter) { later = () -> counter.getAsInt(); }
                }
                public static class Doubler {
                    final IntSupplier counter;
                    final IntSupplier later;
                    public Doubler(IntSupplier counter) { this.counter = counter; this.later = counter::getAsInt; }
                    public int twice() { return counter.getAsInt() + later.getAsInt(); }
                }
            }
            """;

    @SuppressWarnings("InlineFormatString")
    private static final String SHOP = """
            record Line(String item) {}
            record ByItem(String item) {}
            static boolean indexed;
            public static class Shop implements java.util.function.IntSupplier {
                @ReplicatedState final StoredMap<Long, Line> sold = StoredMap.create();
                @ReplicatedState final List<String> notes = new ArrayList<>();
                @ReplicatedState model.Model.Settings settings = new model.Model.Settings();
                @ReplicatedCommand("clear") public void clear() { sold.clear(); notes.clear(); }
                @ReplicatedQuery public int getAsInt() { return sold.size(); }
                %s
            }
            """;

    private static final String READS_FIELD =
            "@ReplicatedQuery(snapshot = true) public boolean has() { return field != null; }";

    @TempDir
    static Path directory;

    private static Path model;

    @BeforeAll
    static void compileModel() throws IOException {
        model = CompiledApp.jar(directory, "Model", MODEL);
    }

    private static ApplicationContextRunner shop(String members) throws IOException {
        return new CompiledApp(directory, List.of(model), SHOP.formatted(members)).context("Shop");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "final StoredIndex<ByItem, Long, Line> field = indexed ? sold.index(ByItem.class) : null;",
                "StoredIndex<ByItem, Long, Line> field = indexed ? sold.index(ByItem.class) : null;",
                "final Optional<StoredIndex<ByItem, Long, Line>> field = Optional.of(sold.index(ByItem.class));",
                "final List<String> field = indexed ? Collections.unmodifiableList(notes) : null;"
            })
    void aSnapshotQueryMayReadAFieldThatHoldsNoHeapState(String field) throws IOException {
        assertThat(findings(shop(field + READS_FIELD))).isEmpty();
    }

    @Test
    void onlyAKnownViewOfHeapStateFailsASnapshotQuery() throws IOException {
        assertThat(findings(shop("final List<String> field = settings.names();" + READS_FIELD)))
                .isEmpty();
        assertThat(failure(shop("final List<String> field = Collections.unmodifiableList(notes);" + READS_FIELD)))
                .contains("The snapshot query can read Shop.field");
    }

    @Test
    void aHashTableThatAnotherClassAssignsIsAFinding() throws IOException {
        assertThat(findings(shop("@ReplicatedCommand(\"sum\") public long sum() { return model.Model.Sums.of(1); }")))
                .contains("the order of a hash table");
    }

    @Test
    void aHelperOfAnotherPackageMayCallTheBeanInsideACommand() throws IOException {
        String helper = "final model.Model.Doubler doubler = new model.Model.Doubler(this);";
        String twice = "public int twice() { return doubler.twice(); }";

        assertThat(failure(shop(helper + "@ReplicatedCommand(\"twice\")" + twice)))
                .isEmpty();
        assertThat(failure(shop(helper + twice))).contains("past the proxy");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Ledger", "Archive", "Counting"})
    void warnToleratesAFindingInAnotherBean(String bean) throws IOException {
        CompiledApp app = new CompiledApp(directory, """
            static int saved;
            public static class Prices {
                @ReplicatedState final Map<String, Long> all = new HashMap<>();
                @ReplicatedCommand("clear") public void clear() { all.clear(); }
                @ReplicatedQuery public long sum() { long sum = 0; for (long each : all.values()) sum += each; return sum; }
            }
            public static class Ledger {
                @org.springframework.beans.factory.annotation.Autowired Prices prices;
                @ReplicatedCommand("close") public long close() { return prices.sum(); }
            }
            public static class Archive implements StreamedState {
                @ReplicatedCommand("save") public void save() { saved++; }
                public io.raftify.node.StateSnapshot snapshot() { int fixed = saved; return out -> out.write(fixed); }
                public void restore(java.io.InputStream in) throws java.io.IOException { saved = in.read(); }
            }
            public static class Statistics { int calls; void count() { calls++; } }
            public static class Counting {
                @ReplicatedState int total;
                @org.springframework.beans.factory.annotation.Autowired org.springframework.beans.factory.ObjectProvider<Statistics> statistics;
                @ReplicatedCommand("add") public void add() { total++; statistics.getObject().count(); }
            }
            """);
        ApplicationContextRunner context = app.context("Prices", "Statistics", bean);

        assertThat(failure(checking(DeterminismCheck.WARN, context))).isEmpty();
        assertThat(failure(checking(DeterminismCheck.STRICT, context))).contains("could make members differ");
    }

    @Test
    void aLambdaThatRunsInAConstructorOfAnotherPackageIsPartOfItsCaller() throws IOException {
        String sum = "public int sum() { return new model.Model.Totals(this, List.of(1)).sum; }";

        assertThat(findings(shop("@ReplicatedCommand(\"sum\")" + sum))).isEmpty();
        assertThat(failure(shop(sum))).contains("past the proxy");
    }

    @Test
    void aLambdaThatOutlivesSuchAConstructorIsNoFinding() throws IOException {
        String sum = "public int sum() { return new model.Model.Deferred(this).later.getAsInt(); }";

        assertThat(findings(shop("@ReplicatedCommand(\"sum\")" + sum))).isEmpty();
    }

    @Test
    void aFieldOfAnUnwrappedProxyMayBeRead() throws IOException {
        String members = """
                String name = "shop";
                @org.springframework.beans.factory.annotation.Autowired org.springframework.beans.factory.ObjectProvider<Shop> self;
                @ReplicatedQuery public String name() {
                    Shop shop = self.getObject();
                    if (shop instanceof org.springframework.aop.framework.Advised) { %s }
                    return shop.name;
                }
                """;
        String unwrap = "shop = (Shop) org.springframework.aop.framework.AopProxyUtils.getSingletonTarget(shop);";

        assertThat(failure(shop(members.formatted(unwrap)))).isEmpty();
        assertThat(failure(shop(members.formatted("")))).contains("reads Shop.name");
    }
}
