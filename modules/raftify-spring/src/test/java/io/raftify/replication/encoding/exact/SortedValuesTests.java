package io.raftify.replication.encoding.exact;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.replication.StoredMap;
import io.raftify.replication.UnsupportedArgumentException;
import io.raftify.testnode.SingleMemberNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Arguments and results with a comparator, which is not serialized. */
@NullMarked
@ExtendWith(OutputCaptureExtension.class)
class SortedValuesTests {

    private static final Comparator<String> LONGEST_FIRST =
            Comparator.comparing(String::length).reversed().thenComparing(Comparator.naturalOrder());

    record Report(String title, SortedSet<String> names) {}

    @SuppressWarnings("NonApiType")
    static class Tags {

        @ReplicatedState
        final Set<String> hashed = new HashSet<>();

        @ReplicatedState
        Set<String> sorted = new TreeSet<>();

        @ReplicatedState
        final Set<String> linked = new LinkedHashSet<>();

        @ReplicatedState
        final List<String> listed = new ArrayList<>();

        @ReplicatedState
        final Map<String, Integer> counts = new HashMap<>();

        @ReplicatedState
        final StoredMap<String, Integer> stored = StoredMap.create();

        @ReplicatedCommand("tags.tree")
        public void addTree(TreeSet<String> names) {
            hashed.addAll(names);
        }

        @ReplicatedCommand("tags.sorted")
        public int addSorted(@Nullable CommandContext context, long ignored, SortedSet<String> names) {
            if (!Objects.requireNonNull(names).isEmpty()) {
                merge(names);
            }
            return names.size();
        }

        private void merge(Collection<String> names) {
            sorted.addAll(names);
        }

        @ReplicatedCommand("tags.queue")
        public void addQueue(PriorityQueue<String> names) {
            hashed.addAll(new HashSet<>(names));
        }

        @ReplicatedCommand("tags.count")
        public void count(SortedMap<String, Integer> more) {
            counts.putAll(more);
            stored.putAll(more);
            hashed.addAll(more.keySet());
        }

        @ReplicatedCommand("tags.has")
        public boolean has(SortedSet<String> names, String name) {
            return names.contains(name);
        }

        @ReplicatedCommand("tags.first")
        public String first(SortedSet<String> names) {
            return names.first();
        }

        @ReplicatedCommand("tags.list")
        public void list(SortedSet<String> names) {
            listed.addAll(names);
        }

        @ReplicatedCommand("tags.link")
        public void link(SortedSet<String> names) {
            linked.addAll(names);
        }

        @ReplicatedCommand("tags.either")
        public void either(SortedSet<String> names, boolean inOrder) {
            (inOrder ? linked : hashed).addAll(names);
        }

        @ReplicatedCommand("tags.loop")
        public void loop(SortedSet<String> names) {
            for (String name : names) {
                listed.add(name);
            }
        }

        @ReplicatedCommand("tags.keep")
        public void keep(SortedSet<String> names) {
            sorted = names;
        }

        @ReplicatedCommand("tags.copy")
        public void copy(SortedSet<String> names) {
            sorted = new TreeSet<>(names);
        }

        @ReplicatedCommand("tags.capture")
        public void capture(SortedSet<String> names) {
            List.of(1).forEach(unused -> listed.add(names.first()));
        }

        @ReplicatedCommand("tags.delegate")
        public String delegate(SortedSet<String> names) {
            return firstOf(names);
        }

        private static String firstOf(SortedSet<String> names) {
            return names.first();
        }

        @ReplicatedCommand("tags.echo")
        public SortedSet<String> echo(SortedSet<String> names) {
            return names;
        }

        @ReplicatedCommand("tags.ranking")
        public SortedMap<String, Integer> ranking(boolean ignoringCase) {
            SortedMap<String, Integer> ranking =
                    new TreeMap<>(ignoringCase ? String::compareToIgnoreCase : LONGEST_FIRST);
            ranking.putAll(Map.of("a", 1, "bb", 2, "ccc", 3));
            return ranking;
        }

        @ReplicatedCommand("tags.report")
        public Report report() {
            return new Report("all", names(LONGEST_FIRST));
        }

        @ReplicatedCommand("tags.jobs")
        public Queue<String> jobs() {
            Queue<String> jobs = new PriorityQueue<>(LONGEST_FIRST);
            jobs.addAll(List.of("a", "bb", "ccc"));
            return jobs;
        }

        @ReplicatedQuery
        public List<Integer> sizes() {
            return List.of(hashed.size(), sorted.size(), counts.size(), stored.size());
        }
    }

    @Test
    void argumentWhoseOrderIsNotUsedIsAccepted() {
        run(tags -> {
            PriorityQueue<String> queue = new PriorityQueue<>(Comparator.reverseOrder());
            queue.addAll(List.of("x", "y", "y"));
            SortedMap<String, Integer> map = new TreeMap<>(LONGEST_FIRST);
            map.putAll(Map.of("m", 1, "nn", 2));

            tags.addTree(names(String.CASE_INSENSITIVE_ORDER));
            assertThat(tags.addSorted(null, 0, names(LONGEST_FIRST))).isEqualTo(3);
            tags.addQueue(queue);
            tags.count(map);

            assertThat(tags.sizes()).containsExactly(7, 3, 2, 2);
            assertThat(tags.has(names(Comparator.reverseOrder()), "bb")).isTrue();
        });
    }

    @Test
    void argumentWhoseOrderMayBeUsedIsNotProposed() {
        context(Tags.class).run(context -> {
            Tags tags = context.getBean(Tags.class);
            List<Consumer<SortedSet<String>>> calls = List.of(
                    tags::first,
                    tags::list,
                    tags::link,
                    names -> tags.either(names, true),
                    tags::loop,
                    tags::keep,
                    tags::copy,
                    tags::capture,
                    tags::delegate,
                    tags::echo,
                    names -> tags.has(names, "BB"));

            assertThat(calls)
                    .allSatisfy(call -> assertThatExceptionOfType(UnsupportedArgumentException.class)
                            .isThrownBy(() -> call.accept(names(LONGEST_FIRST)))
                            .withMessageContaining("comparator"));
            assertThat(context.getBean(SingleMemberNode.class).entries()).isEmpty();
            assertThat(tags.has(names(String.CASE_INSENSITIVE_ORDER), "BB"))
                    .as("a comparator of the JDK arrives")
                    .isTrue();
        });
    }

    @Test
    void resultIsReadByKeyAndKeepsItsOrder() {
        run(tags -> {
            SortedMap<String, Integer> ranking = tags.ranking(false);

            assertThat(ranking.get("bb")).isEqualTo(2);
            assertThat(ranking.get("other")).isNull();
            assertThat(ranking.keySet()).containsExactly("ccc", "bb", "a");
            assertThat(ranking.headMap("bb").keySet()).containsExactly("ccc");
            assertThat(ranking).isEqualTo(Map.of("a", 1, "bb", 2, "ccc", 3));
            assertThat(List.copyOf(tags.report().names())).containsExactly("ccc", "bb", "a");
            assertThat(tags.report().names().contains("other")).isFalse();
        });
    }

    @Test
    void resultRefusesWhatOnlyItsComparatorCouldAnswer() {
        run(tags -> {
            assertThatIllegalStateException()
                    .isThrownBy(() -> tags.ranking(false).headMap("other"))
                    .withMessageContaining("comparator");
            assertThatIllegalStateException()
                    .isThrownBy(() -> tags.ranking(false).put("other", 4));
            assertThatIllegalStateException()
                    .isThrownBy(() -> tags.ranking(true).get("BB"));
            assertThatExceptionOfType(OutcomeUnknownException.class).isThrownBy(tags::jobs);
        });
    }

    @SuppressWarnings("NonApiType")
    private static TreeSet<String> names(Comparator<String> order) {
        TreeSet<String> names = new TreeSet<>(order);
        names.addAll(List.of("a", "bb", "ccc"));
        return names;
    }

    private static void run(Consumer<Tags> test) {
        context(Tags.class).run(context -> test.accept(context.getBean(Tags.class)));
    }
}
