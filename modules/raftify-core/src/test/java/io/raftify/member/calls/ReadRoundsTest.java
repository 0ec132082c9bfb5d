package io.raftify.member.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.member.common.KnownLeader;
import io.raftify.member.common.MemberThreads;
import io.raftify.member.consensus.Consensus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class ReadRoundsTest {

    private final ExecutorService asking = MemberThreads.lane("test-reads");
    private final ScheduledThreadPoolExecutor clock = MemberThreads.clock("test");
    private final BlockingQueue<Consensus.ReadIndex> questions = new LinkedBlockingQueue<>();
    private final KnownLeader leader = new KnownLeader();

    @AfterEach
    void stopThreads() {
        asking.shutdownNow();
        clock.shutdownNow();
    }

    private ReadRounds rounds(long patienceMillis) {
        return new ReadRounds(
                questions::add,
                declined -> false,
                asking,
                new Pending(clock),
                leader,
                Duration.ofMillis(patienceMillis));
    }

    @Test
    void whoever_comes_while_a_question_is_under_way_shares_the_next_one() throws Exception {
        ReadRounds rounds = rounds(60_000);
        Read first = new Read();
        rounds.join(first);
        var question = next();
        List<Read> meanwhile = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            meanwhile.add(new Read());
            rounds.join(meanwhile.get(i));
        }
        assertThat(questions).isEmpty();

        question.confirmed(7);

        assertThat(first.end.get(10, TimeUnit.SECONDS)).isEqualTo("7");
        assertThat(meanwhile)
                .allSatisfy(read -> assertThat(read.end).as("asked too early").isNotDone());
        next().confirmed(9);
        for (Read read : meanwhile) {
            assertThat(read.end.get(10, TimeUnit.SECONDS)).isEqualTo("9");
            assertThat(read.askedAt).isGreaterThan(first.askedAt);
        }
        assertThat(questions.poll(50, TimeUnit.MILLISECONDS)).isNull();
    }

    @Test
    void a_question_that_fails_ends_for_all_who_share_it() throws Exception {
        ReadRounds rounds = rounds(60_000);
        Read refused = new Read();
        rounds.join(refused);
        next().failed("no leader");
        assertThat(refused.end.get(10, TimeUnit.SECONDS)).isEqualTo("no leader");
    }

    @Test
    void a_question_without_an_answer_is_given_up_and_a_late_answer_counts_all_the_same() throws Exception {
        ReadRounds rounds = rounds(50);
        Read read = new Read();
        rounds.join(read);
        var question = next();
        assertThat(read.end.get(10, TimeUnit.SECONDS)).contains("no answer within 50 ms");

        Read another = new Read();
        rounds.join(another);
        var second = next();
        question.confirmed(7);
        assertThat(read.indexes).containsExactly(7L);
        assertThat(another.end).as("the late answer says nothing of it").isNotDone();
        second.confirmed(8);
        assertThat(another.end.get(10, TimeUnit.SECONDS)).isEqualTo("8");
    }

    @Test
    void aQuestionToAFormerLeaderIsGivenUpAtOnce() throws Exception {
        leader.set("n2");
        Read read = new Read();
        rounds(60_000).join(read);
        next();
        leader.set("n3");
        assertThat(read.end.get(10, TimeUnit.SECONDS)).isEqualTo("the leader has changed");
    }

    @Test
    void whoever_has_left_is_not_answered() throws Exception {
        ReadRounds rounds = rounds(60_000);
        rounds.join(new Read());
        var first = next();
        Read left = new Read();
        Read stays = new Read();
        rounds.join(left);
        rounds.join(stays);
        rounds.leave(left);
        first.failed("no leader");

        next().confirmed(7);

        assertThat(stays.end.get(10, TimeUnit.SECONDS)).isEqualTo("7");
        assertThat(left.end).isNotDone();
        assertThat(questions.poll(50, TimeUnit.MILLISECONDS)).isNull();
    }

    private Consensus.ReadIndex next() throws InterruptedException {
        var question = questions.poll(10, TimeUnit.SECONDS);
        assertThat(question).as("a question is asked").isNotNull();
        return question;
    }

    private static final class Read implements ReadRounds.Waiter {

        private final CompletableFuture<@Nullable String> end = new CompletableFuture<>();
        private final List<Long> indexes = new ArrayList<>();
        private volatile long askedAt;

        @Override
        public void index(long index, long askedAt) {
            this.askedAt = askedAt;
            indexes.add(index);
            end.complete(Long.toString(index));
        }

        @Override
        public void failed(String reason) {
            end.complete(reason);
        }
    }
}
