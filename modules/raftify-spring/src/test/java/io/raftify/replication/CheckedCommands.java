package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.findings;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/**
 * Compiles a bean with one command for each body, so that one start checks them all.
 *
 * @param members the fields and helpers of the bean
 */
@NullMarked
record CheckedCommands(Path directory, String members) {

    ApplicationContextRunner context(String... bodies) throws IOException {
        String commands = IntStream.range(0, bodies.length)
                .mapToObj(i -> """
                        @ReplicatedCommand("%s") public void %1$s(int limit) {
                            %s
                        }
                        """.formatted(nameOf(i), bodies[i]))
                .collect(Collectors.joining());
        String source = "public static class Desk {\n" + members + commands + "}";
        return new CheckedApp(directory, source.replace("Collectors.", "java.util.stream.Collectors.")).context("Desk");
    }

    void assertEachIsRefused(String finding, String... bodies) throws IOException {
        String findings = findings(context(bodies));
        assertThat(IntStream.range(0, bodies.length)
                        .filter(i -> !findings.contains(nameOf(i)))
                        .mapToObj(i -> bodies[i]))
                .as("the commands without a finding")
                .isEmpty();
        assertThat(findings).contains(finding);
    }

    void assertAllStart(String... bodies) throws IOException {
        CheckedApp.assertStarts(context(bodies));
    }

    private static String nameOf(int command) {
        return "run" + command + "Jobs";
    }
}
