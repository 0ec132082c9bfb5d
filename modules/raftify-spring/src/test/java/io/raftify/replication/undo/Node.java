package io.raftify.replication.undo;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** An entity that refers to others of its class, so that cycles and shared collections arise. */
@NullMarked
final class Node implements Comparable<Node> {

    static final Shape<Node> SHAPE = new Shape<>() {
        @Override
        public Node create(Turn turn) {
            return new Node(turn.nextId());
        }

        @Override
        public void use(Turn turn, Node node) {
            turn.repeat(2, () -> node.steps(turn).take());
        }

        @Override
        public void touch(Node node) {
            node.visits++;
        }

        @Override
        public boolean isKey() {
            return true;
        }
    };

    private final long id;
    private int visits;
    private @Nullable Node next;
    private @Nullable Account account;
    private final List<Node> children = new ArrayList<>();
    private @Nullable Collection<Node> neighbors;
    private @Nullable Map<String, Node> named;
    private @Nullable Collection<String> words;
    private HolderShapes.@Nullable Note note;
    private @Nullable Date due;

    Node(long id) {
        this.id = id;
    }

    private Choice steps(Turn turn) {
        return new Choice(turn)
                .see("visit", () -> ++visits)
                .variable("next", SHAPE, () -> next, value -> next = value)
                .variable("account", Account.SHAPE, () -> account, value -> account = value)
                .use("children", Shapes.NODES, () -> children)
                .variable("neighbors", Shapes.NODES, () -> neighbors, value -> neighbors = value)
                .variable("named", Shapes.NODES_BY_WORD, () -> named, value -> named = value)
                .variable("words", Shapes.WORDS, () -> words, value -> words = value)
                .variable("note", Shapes.NOTE, () -> note, value -> note = value)
                .variable("due", Shapes.DATE, () -> due, value -> due = value);
    }

    @Override
    public int compareTo(Node other) {
        return Long.compare(id, other.id);
    }

    @Override
    public String toString() {
        return "node " + id;
    }
}
