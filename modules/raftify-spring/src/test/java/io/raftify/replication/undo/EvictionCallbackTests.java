package io.raftify.replication.undo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Only an insertion by a command calls {@code removeEldestEntry}. The start, a rollback and a restore do not. */
@NullMarked
class EvictionCallbackTests {

    static class Recent {
        @ReplicatedState
        int capacity = 10;

        @ReplicatedState
        final AtomicLong callbacks = new AtomicLong();

        @ReplicatedState
        final Map<String, Boolean> map = evicting();

        @ReplicatedState
        final Set<String> set = Collections.synchronizedSet(Collections.newSetFromMap(evicting()));

        private Map<String, Boolean> evicting() {
            return new LinkedHashMap<>() {
                private static final long serialVersionUID = 1;

                @Override
                protected boolean removeEldestEntry(Map.Entry<String, Boolean> eldest) {
                    callbacks.incrementAndGet();
                    return size() > capacity;
                }
            };
        }

        @ReplicatedCommand("add")
        public void add(String key, int newCapacity, boolean fail) {
            map.put(key, true);
            set.add(key);
            capacity = newCapacity;
            if (fail) {
                throw new IllegalStateException("refused");
            }
        }

        @ReplicatedQuery
        public String show() {
            return map.keySet() + " " + set + " " + callbacks;
        }
    }

    @Test
    void loweredCapacityLosesNothingInARollbackOrARestore() {
        Member.run(Recent.class, member -> {
            Recent recent = member.bean();
            recent.add("a", 10, false);
            recent.add("b", 10, false);
            recent.add("c", 1, false);
            String expected = "[a, b, c] [a, b, c] 6";
            assertThat(recent.show()).isEqualTo(expected);

            assertThatIllegalStateException()
                    .isThrownBy(() -> recent.add("d", 1, true))
                    .withMessage("refused");
            assertThat(recent.show()).isEqualTo(expected);

            member.node().restore(member.node().writeSnapshot());
            assertThat(recent.show()).isEqualTo(expected);

            recent.add("e", 1, false);
            assertThat(recent.show()).isEqualTo("[b, c, e] [b, c, e] 8");
        });
    }
}
