package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.NodeStoppedException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** A result can hold a list beside a view of it. */
@NullMarked
class SublistResultTests {

    /** The sorted set makes it an object graph. */
    record Page(List<String> all, List<String> first, Set<String> sorted) {}

    static class Names {
        @ReplicatedState
        private final List<String> names = new ArrayList<>();

        @ReplicatedCommand("names.add")
        public Page add(String name) {
            names.add(name);
            return new Page(names, names.subList(0, 1), new TreeSet<>(names));
        }

        @ReplicatedCommand("names.add-wrapped")
        public Page addWrapped(String name) {
            names.add(name);
            List<String> all = Collections.synchronizedList(new ArrayList<>(names));
            return new Page(all, all.subList(0, 1), new TreeSet<>(names));
        }
    }

    @Test
    void theResultArrivesWhole() {
        context(Names.class).run(context -> {
            Names names = context.getBean(Names.class);
            names.add("b");

            assertThat(names.add("a")).isEqualTo(new Page(List.of("b", "a"), List.of("b"), Set.of("a", "b")));
        });
    }

    @Test
    void aResultThatBreaksWhileItIsReadFailsOnlyItsCommand() {
        context(Names.class).run(context -> {
            Names names = context.getBean(Names.class);

            assertThatThrownBy(() -> names.addWrapped("a")).isNotInstanceOf(NodeStoppedException.class);
            assertThat(names.add("b").all()).containsExactly("b");
        });
    }
}
