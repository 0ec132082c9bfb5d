package io.raftify.replication.graph;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.fuzz.CollidingNames;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.replication.TestParts;
import io.raftify.replication.state.StateDigests;
import io.raftify.replication.support.Proxies;
import io.raftify.testnode.SingleMemberNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Which keys the maps within values have is up to those who call; members must read them all, and all that follows. */
class KeysOfAnyKindTests {

    private static final Map<String, Integer> COLLIDING =
            CollidingNames.of(CollidingNames.ENOUGH).stream().collect(Collectors.toMap(Function.identity(), any -> 1));

    @Test
    void namesThatFallTogetherInAParsersTableAreKeptAndStopNothing() {
        context(Books.class).run(context -> {
            Books books = context.getBean(Books.class);

            assertThat(books.put("colliding", COLLIDING)).isEqualTo(COLLIDING);

            assertThatIllegalStateException().isThrownBy(books::fail);
            assertThat(books.put("ordinary", Map.of("a", 2))).containsEntry("a", 2);
            byte[] snapshot = context.getBean(SingleMemberNode.class).writeSnapshot();
            restored(snapshot, restored -> {
                assertThat(restored.books)
                        .containsEntry("colliding", COLLIDING)
                        .containsEntry("ordinary", Map.of("a", 2));
            });
        });
    }

    @Test
    void aNullKeyWithinAValueIsKeptInItsPlace() {
        context(Books.class).run(context -> {
            Books books = context.getBean(Books.class);
            books.set("hashed", null, 1, false);
            books.set("in order", "before", 1, true);
            books.set("in order", null, 2, true);
            books.set("in order", "after", null, true);

            Map<String, byte[]> digests = new StateDigests(TestParts.state(context.getBean(ReplicatedBeans.class)))
                    .capture()
                    .digests();
            byte[] snapshot = context.getBean(SingleMemberNode.class).writeSnapshot();

            assertThat(digests).containsOnlyKeys("keysOfAnyKindTests.Books.books");
            restored(snapshot, restored -> {
                assertThat(restored.books.get("hashed"))
                        .isInstanceOf(HashMap.class)
                        .containsEntry(null, 1);
                Map<String, Integer> inOrder = restored.books.get("in order");
                assertThat(inOrder).isInstanceOf(LinkedHashMap.class).containsEntry("after", null);
                assertThat(new ArrayList<>(inOrder.keySet())).isEqualTo(Arrays.asList("before", null, "after"));
            });
        });
    }

    private interface Seen {
        void in(Books books);
    }

    private static void restored(byte[] snapshot, Seen seen) {
        context(Books.class).run(context -> {
            context.getBean(SingleMemberNode.class).restore(snapshot);
            seen.in((Books) Proxies.target(context.getBean(Books.class)));
        });
    }

    static class Books {

        @ReplicatedState
        private final Map<String, Map<String, Integer>> books = new HashMap<>();

        @ReplicatedCommand("books.put")
        public Map<String, Integer> put(String book, Map<String, Integer> pages) {
            books.put(book, pages);
            return pages;
        }

        @ReplicatedCommand("books.set")
        public void set(String book, @Nullable String page, @Nullable Integer number, boolean ordered) {
            books.computeIfAbsent(book, any -> ordered ? new LinkedHashMap<>() : new HashMap<>())
                    .put(page, number);
        }

        @ReplicatedCommand(value = "books.fail", atomic = true)
        public void fail() {
            throw new IllegalStateException("no");
        }
    }
}
