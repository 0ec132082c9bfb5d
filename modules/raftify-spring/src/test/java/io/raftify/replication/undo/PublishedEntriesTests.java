package io.raftify.replication.undo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.context.event.EventListener;
import org.springframework.util.ReflectionUtils;

/** A command publishes the entry that a map returns, for each method that returns one. */
@NullMarked
class PublishedEntriesTests {

    static final class Bid {
        int cents = 5;

        @Override
        public String toString() {
            return cents + " cents";
        }
    }

    record Found(Map.Entry<Integer, ?> entry) {}

    static class Auction {

        @ReplicatedState
        final NavigableMap<Integer, String> texts = new TreeMap<>();

        @ReplicatedState
        final NavigableMap<Integer, Bid> objects = new ConcurrentSkipListMap<>();

        @ReplicatedState
        final NavigableMap<Integer, List<Bid>> lists = new TreeMap<>();

        @ReplicatedState
        final SequencedMap<Integer, List<Bid>> linkedLists = new LinkedHashMap<>();

        private final Queue<Found> received = new ConcurrentLinkedQueue<>();

        @ReplicatedCommand("auction.fill")
        public void fill() {
            for (int key = 1; key <= 3; key++) {
                texts.put(key, "text");
                objects.put(key, new Bid());
                lists.put(key, new ArrayList<>(List.of(new Bid())));
                linkedLists.put(key, new ArrayList<>(List.of(new Bid())));
            }
        }

        /** Returns the texts of the published entries. */
        @ReplicatedCommand("auction.publish")
        public List<String> publish(String methodName, @Nullable CommandContext context) {
            List<String> published = new ArrayList<>();
            for (SequencedMap<Integer, ?> map : List.of(texts, objects, lists, linkedLists)) {
                Class<?> type = map instanceof NavigableMap ? NavigableMap.class : SequencedMap.class;
                Method method = ReflectionUtils.findMethod(type, methodName, (Class<?>[]) null);
                if (method != null) {
                    Map.Entry<Integer, ?> entry = entryOf(map, method);
                    published.add(entry.toString());
                    Objects.requireNonNull(context).publish(new Found(entry));
                }
            }
            return published;
        }

        @SuppressWarnings("unchecked")
        private static Map.Entry<Integer, ?> entryOf(Map<Integer, ?> map, Method method) {
            Object[] arguments = method.getParameterCount() == 0 ? new Object[0] : new Object[] {2};
            return (Map.Entry<Integer, ?>) Objects.requireNonNull(ReflectionUtils.invokeMethod(method, map, arguments));
        }

        @EventListener
        public void receive(Found event) {
            received.add(event);
        }
    }

    @Test
    void listenerGetsTheKeyAndTheValueOfEachEntry() {
        List<String> methods = Arrays.stream(NavigableMap.class.getMethods())
                .filter(method -> method.getReturnType() == Map.Entry.class)
                .map(Method::getName)
                .toList();
        assertThat(methods).contains("lastEntry", "floorEntry", "pollFirstEntry");

        Member.run(Auction.class, member -> {
            List<String> published = new ArrayList<>();
            for (String method : methods) {
                member.bean().fill();
                published.addAll(member.bean().publish(method, null));
            }

            Queue<Found> received = member.target().received;
            await().until(() -> received.size() == published.size());
            assertThat(received).map(event -> event.entry().toString()).isEqualTo(published);
            assertThat(member.node().warnings()).doesNotContainKey("uncopiedState");
        });
    }
}
