package io.raftify.replication.divergence;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.node.StateAgreement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class DivergenceTests {

    @ParameterizedTest
    @CsvSource({
        "the majority after entry 3: a command is not deterministic,DIVERGED",
        "the majority after entry 3: the members run different code,NEEDS_OPERATOR",
        "every majority of the members after entry 3: a command is not deterministic,NEEDS_OPERATOR"
    })
    void allowsAutomaticRepairOnlyAgainstAMajorityWithTheSameCode(
            String note, StateAgreement.Kind kind, @TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve(Divergence.NOTE), "the state of member n1 differs from that of " + note);
        Divergence divergence = new Divergence(reason -> {}, () -> {});
        divergence.keepIn(directory);
        assertThat(divergence.agreement(false).kind()).isEqualTo(kind);
    }
}
