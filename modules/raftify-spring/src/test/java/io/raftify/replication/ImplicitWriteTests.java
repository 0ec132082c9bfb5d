package io.raftify.replication;

import static io.raftify.replication.CheckedApp.assertRefused;
import static io.raftify.replication.CheckedApp.assertStarts;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** A collection calls some methods of its elements itself, in queries, in a restore, and past a rollback. They must only read. */
@NullMarked
@Tag("extended")
class ImplicitWriteTests {

    private final Path directory;

    ImplicitWriteTests(@TempDir Path directory) {
        this.directory = directory;
    }

    private ApplicationContextRunner table(String inHand, String inMeld) throws IOException {
        return new CheckedApp(directory, """
                static class Hand {
                    final List<Integer> cards = new ArrayList<>();
                    final int[] ranks = new int[2];
                    List<Integer> cards() { return cards; }
                    void arrange() { Collections.sort(cards); }
                    %s
                }
                record Meld(List<Integer> cards) { %s }
                public static class Table {
                    @ReplicatedState final List<Hand> hands = new ArrayList<>();
                    @ReplicatedState final List<Meld> melds = new ArrayList<>();
                    @ReplicatedCommand("deal") public void deal() { hands.add(new Hand()); hands.getFirst().arrange(); melds.add(new Meld(new ArrayList<>())); }
                }
                """.formatted(inHand, inMeld)).context("Table");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "public String toString() { Collections.sort(cards); return cards.toString(); }",
                "public String toString() { cards().sort(null); return cards.toString(); }",
                "public String toString() { arrange(); return cards.toString(); }",
                "public int hashCode() { Arrays.sort(ranks); return ranks[0]; }",
                "public int hashCode() { return ranks[0]++; }",
                "public boolean equals(Object other) { return other instanceof Hand hand && cards.removeAll(hand.cards); }",
                "public boolean equals(Object other) { Collections.sort(((Hand) other).cards); return false; }",
                "public int compareTo(Hand other) { Collections.reverse(cards); return 0; }"
            })
    void changeOfAnEntitysCollectionIsRefused(String method) throws IOException {
        assertRefused(table(method, ""), "changes the replicated state", "Hand.");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Collections.sort(cards);", "cards().clear();"})
    void changeOfARecordsCollectionIsRefused(String change) throws IOException {
        assertRefused(table("", "public String toString() { " + change + " return \"\"; }"), "Meld.cards");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "public String toString() { List<Integer> copy = new ArrayList<>(cards()); Collections.sort(copy); return copy.toString(); }",
                "public int hashCode() { int[] copy = ranks.clone(); Arrays.sort(copy); return copy[0]; }",
                "public String toString() { StringBuilder text = new StringBuilder(); cards.forEach(text::append); return text.toString(); }",
                "@Derived List<Integer> sorted; public String toString() { if (sorted == null) { sorted = new ArrayList<>(List.of(1)); Collections.sort(sorted); } return \"\" + sorted; }"
            })
    void changeOfACopyIsAccepted(String method) throws IOException {
        assertStarts(table(method, ""));
    }
}
