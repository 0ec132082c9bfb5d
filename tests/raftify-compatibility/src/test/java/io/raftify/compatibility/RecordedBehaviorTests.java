package io.raftify.compatibility;

import static io.raftify.compatibility.ReleasedBehaviorTests.assertObserved;
import static io.raftify.compatibility.ReleasedBehaviorTests.byDefault;

import com.example.behavior.Program;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks what each {@link Program} says about the releases. No current product code runs here, so only a changed program can fail. */
@Tag("slow")
class RecordedBehaviorTests {

    @Test
    void preview4BehavesAsRecorded() throws Exception {
        assertObserved("preview-4", ReleaseBuild.of(Release.PREVIEW_4).recorderClassPath(), "", Program::onPreview4);
    }

    @Test
    void preview5BehavesAsRecorded() throws Exception {
        assertObserved("preview-5", ReleaseBuild.of(Release.PREVIEW_5).recorderClassPath(), "", Program::onPreview5);
    }

    @Test
    void preview6BehavesAsRecorded() throws Exception {
        assertObserved(
                "preview-6",
                ReleaseBuild.of(Release.PREVIEW_6).recorderClassPath(),
                "",
                program -> program.brokenOnPreview6().isEmpty() ? byDefault(program) : program.brokenOnPreview6());
    }

    static Stream<Release> releasesFromPreview7() {
        return Release.all().stream().dropWhile(release -> !release.equals(Release.PREVIEW_7));
    }

    @ParameterizedTest
    @MethodSource("releasesFromPreview7")
    void laterReleaseBehavesAsRecorded(Release release) throws Exception {
        assertObserved(
                release.name(), ReleaseBuild.of(release).recorderClassPath(), "", ReleasedBehaviorTests::byDefault);
    }
}
