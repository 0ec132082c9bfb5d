package io.raftify.replication.divergence;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.internal.DataLayout;
import io.raftify.replication.analysis.Setting;
import io.raftify.replication.hash.Sha256;
import io.raftify.replication.wire.SettingsReport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The build that a member had while its code had another id. */
@NullMarked
class SharedSettingsTests {

    private static final long FORMER_CODE = 25;
    private static final long CODE = 17;

    private final Path directory;

    SharedSettingsTests(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void unchangedSettingsGiveTheFormerBuild() throws IOException {
        storeSharedFee(FORMER_CODE, "1");

        assertThat(withFee(CODE, "1").buildWith(FORMER_CODE)).isEqualTo(FORMER_CODE);
    }

    @Test
    void aChangedSettingGivesTheBuildThatItGaveWithTheFormerCode() throws IOException {
        storeSharedFee(FORMER_CODE, "1");

        assertThat(withFee(CODE, "2").buildWith(FORMER_CODE))
                .isNotEqualTo(FORMER_CODE)
                .isEqualTo(withFee(FORMER_CODE, "2").build());
    }

    @Test
    void theFormerBuildIsUnknownOnceItsSettingsAreReplaced() throws IOException {
        storeSharedFee(CODE, "2");

        assertThat(withFee(CODE, "2").buildWith(FORMER_CODE)).isZero();
    }

    @Test
    void codeWithoutSettingsNeedsNoRecordOfThem() {
        assertThat(new SharedSettings(CODE, List.of(), directory).buildWith(FORMER_CODE))
                .isEqualTo(FORMER_CODE);
    }

    private SharedSettings withFee(long code, String fee) {
        Setting setting = new Setting("fee", fee, Setting.Source.FIELD, List.of(), List.of(), none -> fee, null);
        return new SharedSettings(code, List.of(setting), directory);
    }

    private void storeSharedFee(long code, String fee) throws IOException {
        byte[] hash = Sha256.begin().digest(("fee=" + fee).getBytes(StandardCharsets.UTF_8));
        SettingsReport report = SettingsReport.newBuilder()
                .setCode(code)
                .putShared("fee", ByteBuffer.wrap(hash).getInt())
                .build();
        Files.write(directory.resolve(DataLayout.SHARED_SETTINGS), report.toByteArray());
    }
}
