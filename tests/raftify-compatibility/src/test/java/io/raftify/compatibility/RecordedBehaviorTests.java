package io.raftify.compatibility;

import static io.raftify.compatibility.ReleasedBehaviorTests.assertObserved;
import static io.raftify.compatibility.ReleasedBehaviorTests.byDefault;

import com.example.behavior.Program;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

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

    @Test
    void preview7BehavesAsRecorded() throws Exception {
        assertObserved(
                "preview-7",
                ReleaseBuild.of(Release.PREVIEW_7).recorderClassPath(),
                "",
                ReleasedBehaviorTests::byDefault);
    }
}
