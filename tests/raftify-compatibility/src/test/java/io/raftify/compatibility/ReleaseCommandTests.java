package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.util.FileSystemUtils;

/** The mistakes that {@code .ci/release} reports before it builds anything. {@link PublicationTests} covers a correct call. */
@Tag("slow")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Runs shell scripts")
class ReleaseCommandTests {

    @TempDir
    Path directory;

    private Path clone;
    private final Map<String, String> environment = new HashMap<>(
            Map.of("RAFTIFY_REPOSITORY_URL", Workspace.REPOSITORY_URL, "RAFTIFY_SIGNING_KEY", "not a key"));

    @BeforeEach
    void commitTheScripts() throws Exception {
        Workspace.assumeInstalled("gpg");
        Workspace.assumeInstalled("helm");
        clone = directory.resolve("my clone");
        FileSystemUtils.copyRecursively(Workspace.CHECKOUT.resolve(".ci"), clone.resolve(".ci"));
        Workspace.git(clone, "init");
        Workspace.git(clone, "add", ".");
        Workspace.git(clone, "commit", "--no-gpg-sign", "-m", "Test");
    }

    @ParameterizedTest
    @CsvSource({
        "'', is not a version",
        "v1.2.3, is not a version",
        "1.2, is not a version",
        "1.2.3-SNAPSHOT, accepts no snapshot"
    })
    void refusesAVersionThatCannotBeReleased(String version, String reason) throws Exception {
        assertThat(refusal(version)).contains(reason);
    }

    @ParameterizedTest
    @CsvSource({
        "RAFTIFY_REPOSITORY_URL, ''",
        "RAFTIFY_REPOSITORY_URL, git@example.com:raftify",
        "RAFTIFY_REPOSITORY_URL, https://name:password@example.com/raftify",
        "RAFTIFY_SIGNING_KEY, ''",
        "RAFTIFY_SIGNING_KEY, not a key"
    })
    void namesTheVariableThatIsWrong(String variable, String value) throws Exception {
        environment.put(variable, value);

        assertThat(refusal("1.2.3-rc.1")).contains(variable);
    }

    @Test
    void refusesUncommittedChanges() throws Exception {
        Files.delete(clone.resolve(".ci/suites.txt"));

        assertThat(refusal("1.2.3")).contains("uncommitted changes");
    }

    @Test
    void checksThePassphraseAndThenTheUserId() throws Exception {
        ThrowawayKey key = ThrowawayKey.generate(directory.resolve("key"), "No address", "two words");
        environment.put("RAFTIFY_SIGNING_KEY", key.privateKey());

        environment.put("RAFTIFY_SIGNING_PASSPHRASE", "wrong");
        assertThat(refusal("1.2.3")).contains("Check RAFTIFY_SIGNING_PASSPHRASE");

        environment.put("RAFTIFY_SIGNING_PASSPHRASE", "two words");
        assertThat(refusal("1.2.3"))
                .contains("'No address' cannot name the developer")
                .doesNotContain("two words");
    }

    private String refusal(String version) throws Exception {
        Path temporary = Files.createDirectories(directory.resolve("tmp"));
        ProcessBuilder release =
                Workspace.process(clone, List.of(clone.resolve(".ci/release").toString(), version));
        release.environment().putAll(environment);
        release.environment().put("TMPDIR", temporary.toString());

        String output = Workspace.runFailing("refusal", release);

        assertThat(clone.resolve("target")).doesNotExist();
        assertThat(temporary).as("the directory that has held the key").isEmptyDirectory();
        return output;
    }
}
