package io.raftify.sample;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.StreamedState;
import io.raftify.replication.analysis.ClassFiles;
import io.raftify.replication.analysis.Inspection;
import org.junit.jupiter.api.Test;

class BoxOfficeIsDeterministicTest {

    @Test
    void nothingIsFoundInTheBoxOfficeThatWouldMakeMembersDiffer() {
        Inspection inspection = Inspection.of(new ClassFiles(), BoxOffice.class, StreamedState.class);

        assertThat(inspection.unread()).isNull();
        assertThat(inspection.refusals()).isEmpty();
        assertThat(inspection.findings()).isEmpty();
    }
}
