package io.raftify.compatibility;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.testing.Processes;
import io.raftify.testing.Processes.Exited;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a copy of {@code .ci/run gate}, whose suites only record their arguments. */
@DisabledOnOs(OS.WINDOWS)
class GateTests {

    private final Path project;

    GateTests(@TempDir Path project) {
        this.project = project;
    }

    @BeforeEach
    void copyScripts() throws IOException {
        Files.createDirectory(project.resolve(".ci"));
        copy("run", "gate");
        writeScript(".ci/suite", "echo \"$*\" >>calls.txt");
    }

    @Test
    void everyPartIsASuiteAndGetsTheSeedOfTheDay() throws Exception {
        String before = today();
        String output = gate().successfully();
        String seeds = "-Draftify.test.seed=(" + before + "|" + today() + ") -Dchaos.seed=(\\1)00000";
        String suites = Files.readString(Workspace.CHECKOUT.resolve(".ci/suites.txt"));

        assertThat(output).containsPattern("Seeds: " + seeds);
        assertThat(calls()).hasSize(11).allSatisfy(call -> {
            assertThat(call).containsPattern(seeds);
            assertThat(suites).contains("\n" + partOf(call) + " ");
        });
    }

    @Test
    void limitsReachOnlyThePartsThatTheyAreMeantFor() throws Exception {
        gate().successfully();

        assertThat(partsWith("raftify.test.round-count")).containsExactly("switches", "restarts", "busy");
    }

    @Test
    void callerChoosesPartsAndSeed() throws Exception {
        gate("phases", "faults", "-Draftify.test.seed=7", "-o").successfully();

        assertThat(calls())
                .containsExactly(
                        "phases -o -Draftify.test.seed=7 -Dchaos.seed=700000",
                        "faults -o -Draftify.test.seed=7 -Dchaos.seed=700000");
    }

    @Test
    void failedPartFailsTheGateAfterTheOthersHaveRun() throws Exception {
        writeScript(".ci/suite", "[ \"$1\" != checks ]");

        Exited gate = gate();

        assertThat(gate.code()).isOne();
        assertThat(gate.output())
                .containsPattern("checks +FAILED +\\d+ min")
                .containsPattern("phases +passed +\\d+ min");
    }

    @Test
    @Tag("extended")
    void partWithoutATestFails() throws Exception {
        Files.delete(project.resolve(".ci/suite"));
        copy("suite", "suites.txt", "SuiteReport.java", "install-tools");
        for (String module : List.of("sample-app", "tests/raftify-chaos")) {
            Files.createFile(Files.createDirectories(project.resolve(module + "/src/test/java"))
                    .resolve("RigTests.java"));
            Files.createFile(project.resolve(module + "/pom.xml"));
        }
        writeScript("mvnw", "echo BUILD SUCCESS");

        Exited gate = gate("faults");

        assertThat(gate.code()).isOne();
        assertThat(gate.output()).contains("BUILD SUCCESS", "0 tests").containsPattern("faults +FAILED");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "overload",
                "-Draftify.test.release.only=latest",
                "-Draftify.test.round-count=1",
                "-Draftify.test.seed=x"
            })
    void wrongArgumentIsRefusedBeforeAnyPartRuns(String argument) throws Exception {
        assertThat(gate("formats", argument).code()).isEqualTo(2);
        assertThat(project.resolve("calls.txt")).doesNotExist();
    }

    private Exited gate(String... arguments) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of(project.resolve(".ci/run").toString(), "gate"));
        command.addAll(List.of(arguments));
        return Processes.run(new ProcessBuilder(command), Duration.ofMinutes(2));
    }

    private List<String> calls() throws IOException {
        return Files.readAllLines(project.resolve("calls.txt"));
    }

    private List<String> partsWith(String option) throws IOException {
        return calls().stream()
                .filter(call -> call.contains(option))
                .map(GateTests::partOf)
                .toList();
    }

    private static String partOf(String call) {
        return call.substring(0, call.indexOf(' '));
    }

    private static String today() {
        return LocalDate.now(ZoneOffset.UTC).format(DateTimeFormatter.BASIC_ISO_DATE);
    }

    private void copy(String... names) throws IOException {
        for (String name : names) {
            Files.copy(Workspace.CHECKOUT.resolve(".ci/" + name), project.resolve(".ci/" + name), COPY_ATTRIBUTES);
        }
    }

    private void writeScript(String name, String command) throws IOException {
        Path script = Files.writeString(project.resolve(name), "#!/bin/sh\n" + command + "\n");
        assertThat(script.toFile().setExecutable(true)).isTrue();
    }
}
