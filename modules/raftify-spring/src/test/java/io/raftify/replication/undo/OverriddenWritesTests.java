package io.raftify.replication.undo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A rollback and a restore put the old content back as it was, whatever a collection does with a new element. */
@NullMarked
class OverriddenWritesTests {

    @SuppressWarnings("JdkObsolete")
    static class NewestFirst extends LinkedList<Integer> {
        private static final long serialVersionUID = 1;

        @Override
        public boolean add(Integer element) {
            addFirst(element);
            return true;
        }
    }

    static class InCents extends TreeMap<Integer, Integer> {
        private static final long serialVersionUID = 1;

        @Override
        public @Nullable Integer put(Integer key, Integer euros) {
            return super.put(key, euros * 100);
        }
    }

    static class History {
        @ReplicatedState
        final List<Integer> latest = new NewestFirst();

        @ReplicatedState
        final Map<Integer, Integer> prices = new InCents();

        @ReplicatedState
        final Queue<Integer> stack = Collections.asLifoQueue(new ArrayDeque<>());

        @ReplicatedCommand("add")
        public void add(int value, boolean fail) {
            latest.add(value);
            prices.put(value, value);
            stack.add(value);
            if (fail) {
                throw new IllegalStateException("refused");
            }
        }

        @ReplicatedQuery
        public String show() {
            return latest + " " + prices + " " + List.copyOf(stack);
        }
    }

    static class Player {
        final List<Integer> hand;

        Player(List<Integer> hand) {
            this.hand = hand;
        }
    }

    static class Game {
        @ReplicatedState
        final List<Player> players = new ArrayList<>();
    }

    @Test
    void overridesRunOnlyForNewElements() {
        Member.run(History.class, member -> {
            History history = member.bean();
            history.add(1, false);
            history.add(2, false);
            String expected = "[2, 1] {1=100, 2=200} [2, 1]";

            assertThatIllegalStateException()
                    .isThrownBy(() -> history.add(3, true))
                    .withMessage("refused");
            assertThat(history.show()).isEqualTo(expected);

            member.node().restore(member.node().writeSnapshot());
            assertThat(history.show()).isEqualTo(expected);
        });
    }

    @Test
    void rollbackOfOneSublistLeavesTheOthersReadable() {
        Logged<Game> logged = new Logged<>(new Game());
        logged.commit(game -> {
            List<Integer> deck = new ArrayList<>(List.of(5, 3, 1, 6));
            game.players.add(new Player(deck.subList(0, 2)));
            game.players.add(new Player(deck.subList(2, 4)));
        });

        assertThat(logged.rollBack(game -> Collections.swap(game.players.getFirst().hand, 0, 1)))
                .isEmpty();

        assertThat(logged.bean.players)
                .map(player -> List.copyOf(player.hand))
                .containsExactly(List.of(5, 3), List.of(1, 6));
    }
}
