package io.raftify.member.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.member.consensus.Outcome.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Drives the record with random events, and compares its verdict with what the leaders have done. */
@NullMarked
class CallFateTests {

    private static final int CALLS = 20_000;
    private static final int MOST_EVENTS = 12;

    /** A leader gives these answers only to an attempt that has no effect. */
    private static final List<Kind> REFUSALS = List.of(
            Kind.NOT_TAKEN,
            Kind.OVERLOADED,
            Kind.DISK_FULL,
            Kind.TOO_LARGE,
            Kind.UNSUPPORTED,
            Kind.UNSUPPORTED_FOR_NOW,
            Kind.KEY_EXPIRED,
            Kind.FORGOTTEN);

    /** The members keep these outcomes of an applied entry. */
    private static final List<Kind> FROM_THE_LOG =
            List.of(Kind.RESULT, Kind.NOT_KEPT, Kind.RESOLVED, Kind.KEY_REUSED, Kind.KEYS_FULL, Kind.SESSION_EXPIRED);

    @Test
    void modelHasEveryAnswer() {
        assertThat(Stream.of(REFUSALS, FROM_THE_LOG, List.of(Kind.UNKNOWN)).flatMap(List::stream))
                .containsExactlyInAnyOrder(Kind.values());
    }

    @Test
    void notAppliedIsNeverSaidOfACallThatALogMayHold() {
        long seed = Long.getLong("raftify.test.seed", 1);
        System.out.println("Seed: " + seed);
        Random random = new Random(seed);
        int notApplied = 0;

        for (int i = 0; i < CALLS; i++) {
            Call call = new Call(random);
            call.run();

            assertThat(call.saidNotApplied && call.inLog)
                    .as("whether call %d is in a log, although it ended as not applied after %s", i, call.events)
                    .isFalse();
            assertThat(call.saidNotApplied)
                    .as("whether call %d ended as not applied after %s", i, call.events)
                    .isEqualTo(call.wasRefusedByAll);
            notApplied += call.saidNotApplied ? 1 : 0;
        }

        assertThat(notApplied).isBetween(CALLS / 10, CALLS - CALLS / 10);
    }

    /** One call, and the leaders that get its attempts. */
    private static final class Call {

        private final Random random;
        private final CallFate fate;
        private final List<String> events = new ArrayList<>();

        /** The attempts that have not reached a leader yet. */
        private int onTheirWay;

        /** The answers that have not reached the call yet. */
        private final List<Kind> answers = new ArrayList<>();

        private int attempts;
        private int refusalsHeard;
        private int endings;
        private final boolean question;

        boolean inLog;
        boolean saidNotApplied;
        boolean wasRefusedByAll;

        Call(Random random) {
            this.random = random;
            this.question = random.nextInt(10) == 0;
            this.fate = question ? CallFate.ofQuestion() : CallFate.ofNewEntry();
            this.inLog = question && random.nextBoolean();
        }

        /** The events go on after the end, because the clock and the answers run on other threads. */
        void run() {
            for (int left = random.nextInt(MOST_EVENTS); left > 0; left--) {
                step();
            }
            end();
            for (int left = random.nextInt(MOST_EVENTS); left > 0; left--) {
                step();
            }
            while (onTheirWay > 0) {
                arrive();
            }
            end();
            assertThat(endings).as("the endings after %s", events).isOne();
        }

        private void step() {
            switch (random.nextInt(5)) {
                case 0 -> send();
                case 1, 2 -> arrive();
                default -> hearAnswer();
            }
        }

        private void send() {
            if (fate.beginAttempt()) {
                events.add("send");
                attempts++;
                onTheirWay++;
            }
        }

        private void arrive() {
            if (onTheirWay == 0) {
                return;
            }
            onTheirWay--;
            boolean taken = random.nextInt(3) == 0;
            boolean lost = random.nextInt(4) == 0;
            inLog |= taken;
            List<Kind> possible = taken ? FROM_THE_LOG : REFUSALS;
            answers.add(lost ? Kind.UNKNOWN : possible.get(random.nextInt(possible.size())));
            events.add(taken ? "taken" : "refused");
        }

        private void hearAnswer() {
            if (answers.isEmpty()) {
                return;
            }
            Kind answer = answers.remove(random.nextInt(answers.size()));
            events.add(answer.name());
            refusalsHeard += REFUSALS.contains(answer) ? 1 : 0;
            fate.answered(answer);
        }

        private void end() {
            if (fate.end()) {
                events.add("end");
                endings++;
                saidNotApplied = !fate.isMaybeInLog();
                wasRefusedByAll = !question && refusalsHeard == attempts;
            }
        }
    }
}
