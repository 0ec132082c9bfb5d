package io.raftify.compatibility;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import com.example.replay.HotelRun;
import io.raftify.member.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Records the log of a killed member of the {@link com.example.replay.Hotel}, with the answer and the state that its command gave. The
 * baseline also gets the application's class files, because they identify the build that wrote the log.
 */
final class HotelRecorder {

    /** The idempotency key of the recorded call. */
    static final String KEY = "recorded";

    private static final String JAR = "hotel.jar";

    private HotelRecorder() {}

    /** The releases before preview 11 have this recording only at level 4. */
    static List<Integer> levels(Release release) {
        return release.levels().stream()
                .filter(level -> level >= 4 || release.hasJournals())
                .toList();
    }

    /** Below level 4, a message lists violations in the validator's random order. There, the call therefore violates only one constraint. */
    static String call(String key, int level) {
        return key + "=" + (level < 4 ? 1 : 0);
    }

    static Path directory(Release release, int level) {
        return release.file("hotel-level-" + level);
    }

    static void record(Release release, List<Path> classPath, Path work) throws IOException, InterruptedException {
        Archives.write(
                release.file(JAR),
                Archives.read(
                        Path.of("target", "test-classes"),
                        file -> file.matches("com/example/replay/Hotel(\\$\\w+)?\\.class")));
        for (int level : levels(release)) {
            Path output = work.resolve("level-" + level);
            run(release, classPath, output, List.of("-Draftify.format.max-level=" + level), call(KEY, level));

            Path baseline = Files.createDirectories(directory(release, level));
            Archives.write(baseline.resolve("members.zip"), DataRecorder.readMembers(members(output)));
            for (String file : List.of(HotelRun.answerFile(KEY), HotelRun.STATE)) {
                Files.copy(output.resolve(file), baseline.resolve(file), REPLACE_EXISTING);
            }
        }
    }

    /** The parent of the member's data directory. */
    static Path members(Path work) {
        return work.resolve("members");
    }

    /** Runs {@link HotelRun} in {@code work}, with the application's class files from the baseline of the release. */
    static void run(Release release, List<Path> raftify, Path work, List<String> properties, String... calls)
            throws IOException, InterruptedException {
        Path log = Files.createDirectories(work).resolve("member.log");
        List<Path> classPath = new ArrayList<>(List.of(release.file(JAR)));
        classPath.addAll(raftify);
        List<String> options = new ArrayList<>(List.of(
                "-Xmx384m",
                "-Draftify.node-id=n1",
                "-Draftify.cluster.peers.n1=127.0.0.1:" + FreePorts.one(),
                "-Draftify.proposal.timeout=60s",
                "-Draftify.read.timeout=60s"));
        options.addAll(properties);
        List<String> arguments =
                new ArrayList<>(List.of(members(work).resolve("n1").toString()));
        arguments.addAll(List.of(calls));
        ProcessBuilder member = Jvm.command(classPath, options, HotelRun.class, arguments);

        assertThat(Jvm.succeeds(member.directory(work.toFile()), log))
                .as("The member served; see %s", log)
                .isTrue();
    }
}
