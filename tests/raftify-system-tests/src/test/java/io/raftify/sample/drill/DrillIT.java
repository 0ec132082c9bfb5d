package io.raftify.sample.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.testing.QuickStart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Drills, short, with the packaged sample as real processes. */
class DrillIT {

    @Tag("extended")
    @Test
    void nothingAcknowledgedIsLostOrSoldTwiceWhenTheLeaderIsKilled() {
        assertThat(FailoverDrill.run(options("failover", "--seconds", "1"), new Report(System.out)))
                .as("the report above")
                .isTrue();
    }

    @Tag("slow")
    @Test
    void failoverLosesNothingOnLmdb() throws IOException {
        Options options = options("failover", "--seconds", "1", "--storage", "lmdb");

        assertThat(FailoverDrill.run(options, new Report(System.out)))
                .as("the report above")
                .isTrue();
        try (Stream<Path> files = Files.walk(options.work())) {
            assertThat(files.filter(file -> file.endsWith("raft.lmdb"))).hasSize(3);
        }
    }

    @Tag("slow")
    @Test
    void nothingAcknowledgedIsLostOrSoldTwiceWhenAllAreKilledAtOnce() {
        assertThat(PowerCutDrill.run(options("power-cut", "--seconds", "1", "--rounds", "1"), new Report(System.out)))
                .as("the report above")
                .isTrue();
    }

    @Tag("slow")
    @Test
    void noCallFailsWhileMembersComeAndGoAndAreRestarted() {
        assertThat(GrowDrill.run(options("grow", "--seconds", "1"), new Report(System.out)))
                .as("the report above")
                .isTrue();
    }

    /**
     * Members that start in half the time: these are short drills, in which nothing gets hot enough for the rest. And few buyers, since a member
     * that comes back must not starve beside them.
     */
    private static Options options(String drill, String... more) {
        List<String> args = new ArrayList<>(
                List.of(drill, "--jvm-options", String.join(" ", QuickStart.options("-Xmx512m")), "--clients", "2"));
        args.addAll(List.of(more));
        return Options.parse(drill, args.toArray(String[]::new));
    }
}
