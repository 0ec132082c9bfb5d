package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.findings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Converted values that hold sorted or hashed collections. */
@NullMarked
@Tag("extended")
class LibraryCollectionTests {

    private final Path directory;

    LibraryCollectionTests(@TempDir Path directory) {
        this.directory = directory;
    }

    private CompiledApp compile(String members) throws IOException {
        return new CompiledApp(directory, members.replace("#", "com.google.common.collect."), "Forms");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Multimaps.newListMultimap(new TreeMap<>(), ArrayList::new) | index.all.removeAll("a");
            Multimaps.newListMultimap(new TreeMap<>(), ArrayList::new) | index.all.put("b", new Entry());
            Multimaps.newListMultimap(new TreeMap<>(), ArrayList::new) | index.all.get("a").getFirst().count++;
            Multimaps.newListMultimap(new TreeMap<>(), ArrayList::new) | index.all.size();
            MultimapBuilder.treeKeys().arrayListValues().build() | index.all.clear();
            """)
    void rollbackLeavesASortedViewAlone(String multimap, String change) throws IOException {
        compile("""
                public static final class Entry { int count; @Override public String toString() { return "" + count; } }
                public static final class Index { final #ListMultimap<String, Entry> all = #%s; }
                public static class Forms implements ValueConverter<Index, Map<String, List<Entry>>> {
                    public Map<String, List<Entry>> toStored(Index index) { return #Multimaps.asMap(index.all); }
                    public Index fromStored(Map<String, List<Entry>> form) { Index index = new Index(); form.forEach(index.all::putAll); return index; }
                }
                public static class Shop {
                    @ReplicatedState final List<Index> indexes = new ArrayList<>();
                    @ReplicatedCommand("open") public void open() { indexes.add(new Index()); indexes.getFirst().all.put("a", new Entry()); }
                    @ReplicatedCommand("fail") public void fail() { Index index = indexes.getFirst(); %s throw new IllegalStateException("refused"); }
                    @ReplicatedQuery public String show() { return indexes.getFirst().all.toString(); }
                }
                """.formatted(multimap, change)).run("Shop", shop -> {
            shop.call("open");

            assertThatIllegalStateException()
                    .isThrownBy(() -> shop.call("fail"))
                    .withMessage("refused");

            assertThat(shop.call("show")).isEqualTo("{a=[0]}");
        });
    }

    @Test
    void overflowWithinAValueIsUndoneAlthoughItsFormIsUnchanged() throws IOException {
        compile("""
                public static final class Bag {
                    private final List<String> items = new ArrayList<>();
                    private transient int size;
                    void add(String item) { size++; items.add(normalize(item)); }
                    private static String normalize(String item) { return item.isEmpty() ? normalize(item) + "!" : item; }
                    @Override public boolean equals(Object other) { return other instanceof Bag bag && items.equals(bag.items); }
                    @Override public int hashCode() { return items.hashCode(); }
                }
                public static class Forms implements ValueConverter<Bag, List<String>> {
                    public List<String> toStored(Bag bag) { return bag.items; }
                    public Bag fromStored(List<String> form) { Bag bag = new Bag(); form.forEach(bag::add); return bag; }
                }
                public static class Shop {
                    @ReplicatedState Bag bag = new Bag();
                    @ReplicatedCommand("add") public int add(String item) { bag.add(item); return bag.size; }
                }
                """).run("Shop", shop -> {
            assertThatThrownBy(() -> shop.call("add", "")).hasMessageContaining("StackOverflowError");

            assertThat(shop.call("add", "tea")).isEqualTo(1);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"TreeMap", "java.util.concurrent.ConcurrentSkipListMap"})
    void snapshotKeepsCollectionsSorted(String sorted) throws IOException {
        compile("""
                public static final class Board {
                    final Map<Integer, Set<Integer>> scores;
                    Board(Map<Integer, Set<Integer>> scores) { this.scores = scores; }
                }
                public static class Forms implements ValueConverter<Board, Map<Integer, Set<Integer>>> {
                    public Map<Integer, Set<Integer>> toStored(Board board) { return board.scores; }
                    public Board fromStored(Map<Integer, Set<Integer>> form) { return new Board(form); }
                }
                public static class Game {
                    @ReplicatedState Board board = new Board(new %s<>());
                    @ReplicatedCommand("add") public void add(int key, int score) { board.scores.computeIfAbsent(key, _ -> new TreeSet<>()).add(score); }
                    @ReplicatedQuery public String show() { return board.scores.toString(); }
                }
                """.formatted(sorted)).run("Game", game -> {
            game.call("add", 9, 9);
            var digests = game.digests();

            game.node().restore(game.node().writeSnapshot());
            assertThat(game.digests()).isEqualTo(digests);

            game.call("add", 9, 1);
            game.call("add", 1, 1);
            assertThat(game.call("show")).isEqualTo("{1=[1], 9=[1, 9]}");
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true | HashMultimap | taken.add(map.get("a").iterator().next());
            true | HashMultimap | taken.addAll(map.removeAll("a"));
            true | ArrayListMultimap | for (var entry : map.entries()) taken.add(entry.getValue());
            true | ArrayListMultimap | map.keys().forEach(taken::add);
            true | ArrayListMultimap | map.asMap().values().forEach(taken::addAll);
            true | HashMultiset | taken.add(map.elementSet().iterator().next());
            true | HashMultiset | for (String each : map) taken.add(each);
            false | ArrayListMultimap | taken.addAll(map.get("a"));
            false | HashMultimap | if (map.get("a").contains("b")) taken.addAll(new TreeSet<>(map.values()));
            false | LinkedHashMultimap | taken.addAll(map.values());
            false | HashMultiset | taken.add("" + map.count("a"));
            """)
    void orderOfGuavasHashTablesIsAFinding(boolean refused, String type, String code) throws IOException {
        CompiledApp app = compile("""
                public static final class Pool { final #%1$s<%2$s> map = #%1$s.create(); }
                public static class Forms implements ValueConverter<Pool, String> {
                    public String toStored(Pool pool) { return ""; }
                    public Pool fromStored(String form) { return new Pool(); }
                }
                public static class Seats {
                    @ReplicatedState Pool pool = new Pool();
                    @ReplicatedState final List<String> taken = new ArrayList<>();
                    @ReplicatedCommand("take") public void take() { var map = pool.map; %3$s }
                }
                """.formatted(type, type.endsWith("set") ? "String" : "String, String", code));

        String findings = findings(app.context("Seats"));

        if (refused) {
            assertThat(findings).contains(type, "[ORDER]");
        } else {
            assertThat(findings).isEmpty();
        }
    }
}
