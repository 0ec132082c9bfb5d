package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Records the baseline of {@link Release#latest()} by running that release's own build. It runs only when named:
 *
 * <pre>./mvnw test -pl :raftify-compatibility -am -Dtest=RecordRelease</pre>
 */
class RecordRelease {

    @Test
    void recordsTheLatestRelease(@TempDir Path work) throws Exception {
        Release release = Release.latest();
        Path baseline = Files.createDirectories(release.directory());
        Path log = Path.of("target", "record-release.log").toAbsolutePath();
        List<Path> classPath = ReleaseBuild.latest().recorderClassPath();
        ProcessBuilder recorder = Jvm.command(
                classPath,
                RecordRelease.class,
                List.of(
                        baseline.toString(),
                        JavaApi.SUPPORTED_TYPES.toAbsolutePath().toString(),
                        Path.of("target", "test-classes").toAbsolutePath().toString()));

        assertThat(Jvm.succeeds(recorder.directory(work.toFile()), log))
                .as("recorder succeeded; see %s", log)
                .isTrue();
        HotelRecorder.record(release, classPath, work.resolve("hotel"));
    }

    /** Runs on the class path of the release, in an empty directory. */
    public static void main(String[] arguments) throws Exception {
        Path baseline = Path.of(arguments[0]);
        Map<String, byte[]> api = JavaApi.supportedStubs(Path.of(arguments[1]));
        Archives.write(baseline.resolve("api.jar"), api);
        Files.writeString(
                baseline.resolve("contract.txt"),
                String.join("\n", Contract.describe(api.keySet(), Path.of("contract"))) + "\n");
        SerialVersions.write(baseline.resolve(SerialVersions.FILE), SerialVersions.neededByFiles(api.keySet()));
        SerialSamples.write(baseline.resolve(SerialSamples.FILE));
        for (String store : Release.latest().stores()) {
            if (Release.latest().levels().contains(1)) {
                DataRecorder.record(store, Path.of(store), Files.createDirectories(baseline.resolve(store)));
            }
            for (int level : Release.latest().levels()) {
                String name = JournalRecorder.directory(store, level);
                JournalRecorder.record(store, level, Path.of(name), Files.createDirectories(baseline.resolve(name)));
            }
            for (int level : Release.latest().tableLevels()) {
                String tables = DataRecorder.tablesDirectory(store, level);
                DataRecorder.recordTables(
                        store, level, Path.of(tables), Files.createDirectories(baseline.resolve(tables)));
            }
        }
        DisagreementRecorder.record(Path.of(arguments[2]), Path.of("disagreements"), baseline);
        for (int level : Release.latest().tableLevels()) {
            String name = OwnCommandsRecorder.directory(level);
            OwnCommandsRecorder.record(level, Path.of(name), Files.createDirectories(baseline.resolve(name)));
        }
    }
}
