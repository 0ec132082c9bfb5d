package io.raftify.tutorial;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.tutorial.Page.Block;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

/** Follows the page through the failover and the rolling upgrade. Every command must print what the page shows. */
class TutorialStepsTests {

    private static final Path LOGS = Path.of("target", "members").toAbsolutePath();
    private static final Pattern PROMPT = Pattern.compile("(?m)^\\$ (.*)\n((?:[^$\n].*\n)*)");

    private record Step(String command, String output) {}

    @Test
    @Tag("extended")
    void stepsWorkInOneJvm(@TempDir Path directory) throws IOException {
        followThePage(
                directory,
                (nodeId, classes, arguments) -> ContextInstance.start(directory.resolve(nodeId), classes, arguments));
    }

    @Test
    @Tag("slow")
    void stepsWorkWithProcesses(@TempDir Path directory) throws IOException {
        FileSystemUtils.deleteRecursively(LOGS);
        Files.createDirectories(LOGS);

        followThePage(
                directory,
                (nodeId, classes, arguments) ->
                        ProcessInstance.start(directory, LOGS.resolve(nodeId + ".log"), classes, arguments));
    }

    private static void followThePage(Path directory, Instance.Launcher launcher) throws IOException {
        List<Step> steps = steps();
        assertThat(steps).extracting(Step::command).containsSubsequence("crash 1", "start 1 v2.jar");

        try (Shell shell = new Shell(directory, launcher)) {
            for (Step step : steps) {
                assertThat(shell.run(step.command(), step.output().contains("HTTP 503")))
                        .as("The output of: %s", step.command())
                        .isEqualTo(step.output());
            }
        }
    }

    private static List<Step> steps() throws IOException {
        List<Step> steps = new ArrayList<>();
        for (Block block : Page.blocks("console")) {
            PROMPT.matcher(block.code())
                    .results()
                    .forEach(line -> Pattern.compile("; ")
                            .splitAsStream(line.group(1))
                            .forEach(command -> steps.add(new Step(command, line.group(2)))));
        }
        return steps;
    }
}
