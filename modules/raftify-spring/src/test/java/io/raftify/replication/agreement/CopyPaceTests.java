package io.raftify.replication.agreement;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.agreement.CopyPace.Demand;
import io.raftify.replication.agreement.CopyPace.Fetched;
import java.util.EnumMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Drives the pace with random copies, and compares each pause with what the member and its peer need. */
@NullMarked
class CopyPaceTests {

    private static final int MEMBERS = 500;
    private static final int COPIES = 20;
    private static final long LIMIT = 1 << 20;
    private static final long MILLISECOND = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long MINUTE = TimeUnit.MINUTES.toNanos(1);

    private static final Demand NOBODY = new Demand(false, false, true);
    private static final Demand RULES = new Demand(true, false, false);
    private static final Demand CALLER = new Demand(false, true, true);
    private static final Demand CALLER_WITHOUT_BUDGET = new Demand(false, true, false);

    private enum Case {
        ROUTINE,
        HURRIED,
        LARGE_AGAIN,
        UNFIT,
        FAILED,
        STILL_FAILING
    }

    @Test
    void everyPauseSparesThePeerAndEndsInTime() {
        long seed = Long.getLong("raftify.test.seed", 1);
        System.out.println("Seed: " + seed);
        Random random = new Random(seed);
        Map<Case, Integer> reached = new EnumMap<>(Case.class);

        for (int i = 0; i < MEMBERS; i++) {
            Member member = new Member(random);
            for (int copy = 0; copy < COPIES; copy++) {
                reached.merge(member.copy(), 1, Integer::sum);
            }
        }

        assertThat(reached).containsOnlyKeys(Case.values());
        assertThat(reached.values()).allMatch(times -> times > MEMBERS / 2);
    }

    /** One member and its clock. */
    private static final class Member {

        private final Random random;
        private final CopyPace pace;
        private long now;

        /** The time of the peer's state that the member has. */
        private long stateAt;

        private boolean lastWasLarge;

        Member(Random random) {
            this.random = random;
            // Half of the clocks overflow during the run.
            this.now = random.nextBoolean() ? random.nextLong() : Long.MAX_VALUE - random.nextLong(MINUTE);
            this.stateAt = now;
            this.pace = new CopyPace(now);
            assertThat(pauseFor(NOBODY)).as("the pause before the first copy").isZero();
        }

        Case copy() {
            long start = now;
            now += random.nextLong(MILLISECOND << random.nextInt(13));
            long rest = Math.clamp(10 * (now - start), 500 * MILLISECOND, 10_000 * MILLISECOND);
            Case ending = switch (random.nextInt(8)) {
                case 0 -> endUnfit(start, rest);
                case 1 -> endFailed(start, rest);
                case 2 -> endStillFailing(start, rest);
                default -> endCopied(start, rest);
            };
            assertThat(pauseFor(CALLER)).as("a caller's pause after %s", ending).isEqualTo(pauseFor(RULES));
            assertThat(pauseFor(CALLER_WITHOUT_BUDGET))
                    .as("the pause without a budget after %s", ending)
                    .isEqualTo(pauseFor(NOBODY));
            now += pauseFor(random.nextBoolean() ? NOBODY : RULES);
            return ending;
        }

        private Case endUnfit(long start, long rest) {
            pace.didNotFit(start, now);
            assertThat(pauseFor(RULES)).isEqualTo(pauseFor(NOBODY)).isEqualTo(Math.max(rest, 2_500 * MILLISECOND));
            return Case.UNFIT;
        }

        private Case endFailed(long start, long rest) {
            pace.failed(start, now, false);
            assertThat(pauseFor(RULES)).isEqualTo(50 * MILLISECOND);
            assertThat(pauseFor(NOBODY)).isEqualTo(rest);
            return Case.FAILED;
        }

        private Case endStillFailing(long start, long rest) {
            pace.failed(start, now, true);
            assertThat(pauseFor(RULES)).isEqualTo(pauseFor(NOBODY)).isEqualTo(rest);
            return Case.STILL_FAILING;
        }

        private Case endCopied(long start, long rest) {
            long bytes = random.nextInt(5) == 0 ? 0 : random.nextLong(2 * LIMIT);
            boolean large = bytes > LIMIT;
            boolean largeAgain = large && lastWasLarge;
            // At the same rate of changes, half of a difference is full this long after the end of the copy.
            double halfFull = (start - stateAt) * (LIMIT / 2.0) / Math.max(1, bytes) - (now - start);
            pace.copied(start, now, new Fetched(large, bytes, LIMIT));
            stateAt = start;
            lastWasLarge = large;

            assertThat(pauseFor(RULES)).as("the urgent pause after a copy").isZero();
            if (largeAgain || halfFull >= rest) {
                assertThat(pauseFor(NOBODY)).as("the routine pause").isEqualTo(rest);
                return largeAgain ? Case.LARGE_AGAIN : Case.ROUTINE;
            }
            long expected = Math.max(0, (long) halfFull);
            assertThat(pauseFor(NOBODY)).as("the pause at a high rate").isBetween(expected - 1, expected + 1);
            return Case.HURRIED;
        }

        /** Finds the first time from now at which a copy is due. */
        private long pauseFor(Demand demand) {
            long notDue = -1;
            long due = MINUTE;
            while (due - notDue > 1) {
                long middle = (notDue + due) / 2;
                if (pace.isDue(now + middle, demand)) {
                    due = middle;
                } else {
                    notDue = middle;
                }
            }
            return due;
        }
    }
}
