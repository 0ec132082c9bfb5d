package io.raftify.replication.undo;

import static io.raftify.replication.ReplicationTestSupport.checking;
import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multiset;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.DeterminismCheck;
import io.raftify.testnode.SingleMemberNode;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A helper keeps the collection of a replicated field, and that collection has a converter. */
@NullMarked
@ExtendWith(WithConverters.class)
class HeldConvertedCollectionTests {

    static final class Counter {
        private final Multiset<String> votes;

        Counter(Multiset<String> votes) {
            this.votes = votes;
        }

        void count(String option) {
            if (option.isBlank()) {
                throw new IllegalArgumentException("blank option");
            }
            votes.add(option);
        }
    }

    static class Poll {
        @ReplicatedState
        private LinkedHashMultiset<String> votes = LinkedHashMultiset.create();

        private final Counter counter = new Counter(votes);

        @ReplicatedCommand("poll.vote")
        public void vote(List<String> options) {
            options.forEach(counter::count);
        }

        @ReplicatedQuery
        public int votesFor(String option) {
            return votes.count(option);
        }
    }

    static class Ballot {
        @ReplicatedState
        private LinkedHashMultiset<String> votes = LinkedHashMultiset.create();

        @ReplicatedCommand("ballot.vote")
        public void vote(String option) {
            votes.add(option);
        }
    }

    static class Options {
        @ReplicatedState
        private LinkedHashMultiset<String> votes = LinkedHashMultiset.create();

        private final Set<String> options = votes.elementSet();

        @ReplicatedCommand("options.vote")
        public int vote(String option) {
            votes.add(option);
            return options.size();
        }
    }

    @Test
    void helperThatHoldsItIsReported() {
        assertThat(adviceFor(Poll.class)).contains("Counter.votes", "keeps the old one");
    }

    @Test
    void viewOfItIsReported() {
        assertThat(adviceFor(Options.class)).contains("Options.options", "keeps the old one");
    }

    @Test
    void useThroughItsFieldIsAccepted() {
        assertThat(adviceFor(Ballot.class)).isEmpty();
    }

    private static String adviceFor(Class<?> bean) {
        StringBuilder advice = new StringBuilder();
        checking(DeterminismCheck.WARN, context(bean))
                .run(context -> advice.append(
                        context.getBean(SingleMemberNode.class).warnings().getOrDefault("determinism", "")));
        return advice.toString();
    }
}
