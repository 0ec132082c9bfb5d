package io.raftify.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status.Code;
import io.raftify.client.CallFailedException.Fate;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Drives the record and the {@link RetryRule} with random events, and compares their verdict with what the members have done. */
@NullMarked
class FateRecordTests {

    private static final int REQUESTS = 5_000;
    private static final long MILLI = TimeUnit.MILLISECONDS.toNanos(1);

    private record Answer(Code code, String type) {}

    /** A member gives these answers only to an attempt that it has not taken. */
    private static final List<Answer> REFUSALS = List.of(
            new Answer(Code.ABORTED, Protocol.OVERLOADED),
            new Answer(Code.ABORTED, Protocol.NO_LEADER),
            new Answer(Code.ABORTED, Protocol.KEY_REQUIRED),
            new Answer(Code.ABORTED, Protocol.EXPIRED),
            new Answer(Code.ABORTED, Protocol.UNSUPPORTED_COMMAND),
            new Answer(Code.INVALID_ARGUMENT, Protocol.TOO_LARGE),
            new Answer(Code.PERMISSION_DENIED, ""),
            new Answer(Code.UNAUTHENTICATED, ""),
            new Answer(Code.UNIMPLEMENTED, ""));

    /** These can end any attempt, whatever its member has done. */
    private static final List<Answer> LOSSES = List.of(
            new Answer(Code.UNAVAILABLE, ""),
            new Answer(Code.UNAVAILABLE, Protocol.OUTCOME_UNKNOWN),
            new Answer(Code.DEADLINE_EXCEEDED, ""),
            new Answer(Code.CANCELLED, ""),
            new Answer(Code.INTERNAL, ""),
            new Answer(Code.UNKNOWN, ""),
            new Answer(Code.RESOURCE_EXHAUSTED, ""),
            new Answer(Code.DATA_LOSS, ""));

    @Test
    void notAppliedIsSaidExactlyIfNoMemberCanHaveTakenTheCall() {
        long seed = Long.getLong("raftify.test.seed", 1);
        System.out.println("Seed: " + seed);
        Random random = new Random(seed);
        Map<Fate, Integer> verdicts = new EnumMap<>(Fate.class);

        for (int i = 0; i < REQUESTS; i++) {
            Request request = new Request(random);
            Fate verdict = request.run();

            assertThat(verdict)
                    .as("request %d after %s", i, request.events)
                    .isEqualTo(request.inDoubt > 0 ? Fate.UNKNOWN : Fate.NOT_DONE);
            verdicts.merge(verdict, 1, Integer::sum);
        }

        assertThat(verdicts.values()).hasSize(2).allMatch(count -> count > REQUESTS / 10);
    }

    private enum Event {
        ADVANCE,
        WRITE,
        REFUSE,
        LOSE,
        SUCCEED,
        REJECT_BY_ADVICE,
        END_STREAM_UNREAD,
        BREAK_STREAM,
        ABANDON
    }

    private static final class Attempt extends FateRecord.Attempt {

        private final long begun;

        /** Whether its member has it, and has not answered yet. */
        private boolean atMember;

        Attempt(long begun) {
            this.begun = begun;
        }
    }

    /** Plays the parts of {@link Failover} and of the members. */
    private static final class Request {

        private final Random random;
        private final FateRecord<Attempt> record;
        private final RetryRule<Answer> rule;
        private final List<Attempt> attempts = new ArrayList<>();
        private final List<Event> events = new ArrayList<>();
        private long now;
        private @Nullable Fate verdict;

        /** The writes that a member may have taken. Only a refusal that the request hears removes a doubt. */
        private int inDoubt;

        Request(Random random) {
            this.random = random;
            long timeout = (50 + random.nextInt(5_000)) * MILLI;
            now = random.nextLong();
            inDoubt = random.nextInt(10) == 0 ? 1 : 0;
            record = new FateRecord<>(inDoubt > 0);
            rule = new RetryRule<>(record, timeout, timeout / 3, now);
        }

        /** Events also arrive after the end, and must not change the fate. */
        Fate run() {
            advance();
            while (verdict == null) {
                step();
            }
            for (int i = 0; i < 10; i++) {
                step();
            }
            assertThat(record.fate()).as("the fate after %s", events).isEqualTo(verdict);
            return record.fate();
        }

        private void step() {
            now += random.nextInt(100) * MILLI;
            Event event = pick(List.of(Event.values()));
            Attempt attempt = pick(attempts);
            events.add(event);
            switch (event) {
                case ADVANCE -> advance();
                case WRITE -> write(attempt);
                case REFUSE -> refuse(attempt);
                case LOSE -> fail(attempt, pick(LOSSES));
                case SUCCEED -> succeed(attempt);
                case REJECT_BY_ADVICE -> rejectByAdvice(attempt);
                case END_STREAM_UNREAD -> takeBack(attempt, true);
                case BREAK_STREAM -> takeBack(attempt, false);
                case ABANDON -> record.abandon(attempt);
            }
        }

        private void advance() {
            if (record.hasEnded() || rule.hasTimedOut(now)) {
                end();
            } else if (now - rule.nextStart() >= 0 && !rule.isTooLateAfterOverload(now)) {
                beginUnlessBudgetIsSpent();
            }
        }

        private void beginUnlessBudgetIsSpent() {
            if (rule.needsBudget() && random.nextBoolean()) {
                assertThat(inDoubt)
                        .as("doubts of a retry that waits for budget")
                        .isZero();
                rule.pauseForBudget(random::nextLong, now);
                return;
            }
            rule.attemptBegins();
            Attempt attempt = new Attempt(now);
            attempts.add(attempt);
            record.begin(attempt);
        }

        private void write(Attempt attempt) {
            if (!attempt.atMember && record.send(attempt)) {
                attempt.atMember = true;
                inDoubt++;
            }
        }

        private void refuse(Attempt attempt) {
            if (attempt.atMember) {
                hearsRefusal(attempt);
                fail(attempt, pick(REFUSALS));
            }
        }

        private void hearsRefusal(Attempt attempt) {
            if (attempt.atMember && record.awaits(attempt)) {
                inDoubt--;
            }
        }

        private void fail(Attempt attempt, Answer answer) {
            attempt.atMember = false;
            if (!record.failed(attempt, answer.code())) {
                return;
            }
            RetryRule.Failure<Answer> failure = new RetryRule.Failure<>(
                    answer, answer.code(), answer.type(), random.nextBoolean(), attempt.isSent(), attempt.begun);
            boolean wasFirst = rule.target() == RetryRule.Target.SAME_MEMBER;
            if (!rule.failed(failure, now).retry()) {
                end();
            } else if (!wasFirst && rule.target() == RetryRule.Target.SAME_MEMBER) {
                assertThat(inDoubt)
                        .as("doubts of a call that changes its identity")
                        .isZero();
            }
        }

        private void succeed(Attempt attempt) {
            if (attempt.atMember && record.succeeded(attempt)) {
                assertThat(record.isOutcomeKnown()).isTrue();
                end();
            }
        }

        private void rejectByAdvice(Attempt attempt) {
            if (attempt.atMember) {
                hearsRefusal(attempt);
                attempt.atMember = false;
                if (record.rejected(attempt)) {
                    end();
                }
            }
        }

        private void takeBack(Attempt attempt, boolean unread) {
            if (unread) {
                hearsRefusal(attempt);
            }
            attempt.atMember = false;
            record.takeBack(attempt, unread);
        }

        private void end() {
            if (record.end()) {
                verdict = record.fate();
            }
        }

        private <T> T pick(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }
    }
}
