package io.raftify.tutorial;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.tutorial.Guide.Block;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

/** Follows the guide through its edits, failures and deployments. Every command must print what its page shows. */
class TutorialStepsTests {

    private static final Path LOGS = Path.of("target", "members").toAbsolutePath();
    private static final Pattern PROMPT = Pattern.compile("(?m)^\\$ (.*)\n((?:[^$\n].*\n)*)");

    @Test
    @Tag("extended")
    void tutorialWorksInOneJvm(@TempDir Path directory) throws IOException {
        follow(
                List.of(Guide.TUTORIAL),
                directory,
                (nodeId, classes, arguments) -> ContextInstance.start(directory.resolve(nodeId), classes, arguments));
    }

    @Test
    @Tag("slow")
    void wholeGuideWorksWithProcesses(@TempDir Path directory) throws IOException {
        FileSystemUtils.deleteRecursively(LOGS);
        Files.createDirectories(LOGS);

        follow(
                Guide.pages(),
                directory,
                (nodeId, classes, arguments) ->
                        ProcessInstance.start(directory, LOGS.resolve(nodeId + ".log"), classes, arguments));
    }

    private static void follow(List<Path> pages, Path directory, Instance.Launcher launcher) throws IOException {
        Project project = new Project();
        List<String> commands = new ArrayList<>();

        try (Shell shell = new Shell(directory, project, launcher)) {
            for (Block block : Guide.blocks(pages)) {
                project.edit(block);
                if (block.language().equals("console")) {
                    for (MatchResult prompt :
                            PROMPT.matcher(block.code()).results().toList()) {
                        commands.add(prompt.group(1));
                        run(shell, prompt.group(1), prompt.group(2));
                    }
                }
            }
        }

        assertThat(commands).contains("crash 1", "stop 1; stop 2; stop 3");
    }

    private static void run(Shell shell, String line, String expected) throws IOException {
        StringBuilder output = new StringBuilder();
        for (String command : line.split("; ", -1)) {
            output.append(shell.run(command, expected.contains("HTTP 503")));
        }
        assertThat(output.toString()).as("The output of: %s", line).isEqualTo(expected);
    }
}
