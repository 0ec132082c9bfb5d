package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.replay.HotelRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.util.FileSystemUtils;

/**
 * An entry is applied as the release that wrote it applied it. This version replays what {@link HotelRecorder} recorded, in the test kit
 * and as a member. Add an observation to {@link com.example.replay.Hotel} for each change that a command can notice.
 */
@Tag("slow")
class ReleasedEntriesTests {

    private static final String NEW_KEY = "new";

    /** What a new entry of level 4 gives, whichever release has written the entries before it. */
    private static final List<String> AT_LEVEL_4 = List.of(
            "own message: E42",
            "generated message: count.adults: none, count.rooms: none",
            "retry: taken",
            "transaction: false",
            "limit: 80",
            "eviction: true",
            "transient argument: 0",
            "transient result: 0");

    static Stream<Arguments> recordings() {
        return Release.tested()
                .flatMap(release -> HotelRecorder.levels(release).stream().map(level -> Arguments.of(release, level)));
    }

    @ParameterizedTest
    @MethodSource("recordings")
    void entriesOfAReleaseKeepTheirEffect(Release release, int level) throws Exception {
        Path baseline = HotelRecorder.directory(release, level);
        Path work = Path.of("target", "released-entries", release.name() + "-level-" + level)
                .toAbsolutePath();
        FileSystemUtils.deleteRecursively(work);
        Archives.extract(baseline.resolve("members.zip"), HotelRecorder.members(work));
        List<String> state = Files.readAllLines(baseline.resolve(HotelRun.STATE));
        String answer = HotelRun.answerFile(HotelRecorder.KEY);

        HotelRecorder.run(
                release,
                Jvm.classPath(),
                work,
                Stream.of(DataRecorder.opening(level, EarlyClock.OPTION))
                        .map(option -> option.replaceFirst("--", "-D"))
                        .toList(),
                HotelRecorder.call(HotelRecorder.KEY, level),
                HotelRecorder.call(NEW_KEY, 4));

        assertThat(Files.readAllLines(work.resolve(HotelRun.STATE_BEFORE)))
                .as("the member's state")
                .isNotEmpty()
                .isEqualTo(state);
        assertThat(Files.readAllLines(work.resolve(HotelRun.TEST_KIT)))
                .as("the test kit's state")
                .hasSameElementsAs(state);
        assertThat(work.resolve(answer)).as("the answer to a retry").hasSameTextualContentAs(baseline.resolve(answer));
        assertThat(Files.readAllLines(work.resolve(HotelRun.answerFile(NEW_KEY))))
                .as("the answer to a new call")
                .isEqualTo(AT_LEVEL_4);
    }
}
