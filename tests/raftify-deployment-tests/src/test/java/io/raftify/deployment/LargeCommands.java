package io.raftify.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.locks.LockSupport;

/** Calls commands that fill the log and add no state. Knows which of them a member still has to run. */
final class LargeCommands {

    static final int BYTES = 500_000;

    /** A member with a short disk stores about 8 MB of commands that it has not run. Other commands take a part of that. */
    private static final int BACKLOG_BYTES = 7_000_000;

    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(100);

    /** Commands that wait for this long wait for the end of the fault. */
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(10);

    private final LedgerCluster cluster;

    /** The indexes of the commands that have returned. */
    private final NavigableSet<Long> answered = new ConcurrentSkipListSet<>();

    LargeCommands(LedgerCluster cluster) {
        this.cluster = cluster;
    }

    /** Calls one command after the other, until that many have returned, the time is over, or they keep failing. */
    void call(Instance member, int commands, Duration limit) {
        long start = System.nanoTime();
        long lastReturn = start;
        int returned = 0;
        int failed = 0;
        while (returned < commands && isWithin(limit, start) && isWithin(LONGEST_WAIT, lastReturn)) {
            Answer answer = member.ask("pass " + BYTES);
            assertThat(answer.kind()).as("%s", answer).isNotEqualTo(Answer.Kind.UNEXPECTED);
            if (answer.returned()) {
                assertThat(answered.add(Long.parseLong(answer.text())))
                        .as("whether entry %s has answered only one call", answer.text())
                        .isTrue();
                returned++;
                lastReturn = System.nanoTime();
            } else {
                failed++;
                LockSupport.parkNanos(PAUSE_AFTER_FAILURE.toNanos());
            }
        }
        cluster.log(returned + " large commands have returned, and " + failed + " have failed");
    }

    private static boolean isWithin(Duration limit, long since) {
        return System.nanoTime() - since < limit.toNanos();
    }

    /** Whether the commands after that entry are more than a member with a short disk has to store. */
    boolean areBacklogAfter(long appliedIndex) {
        return (long) answered.tailSet(appliedIndex, false).size() * BYTES > BACKLOG_BYTES;
    }

    /** Checks that all members have the same heap state, and have run at least the commands that returned. */
    void verify(int heapBlocks) {
        List<String> sizes = cluster.members.stream()
                .map(member -> member.require("bulk-sizes"))
                .toList();
        assertThat(sizes).as("the blocks and commands of each member").containsOnly(sizes.get(0));
        String[] blocksAndCommands = sizes.get(0).split(" ", 2);
        assertThat(Integer.parseInt(blocksAndCommands[0])).as("blocks").isEqualTo(heapBlocks);
        assertThat(Integer.parseInt(blocksAndCommands[1])).as("commands").isGreaterThanOrEqualTo(answered.size());
    }
}
