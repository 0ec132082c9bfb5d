package io.raftify.member.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.seam.StandbyReferee;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class StandbyParkingTests {

    private StandbyReferee.Mode mode = StandbyReferee.Mode.COPYING;
    private final List<String> reported = new ArrayList<>();
    private final Parking parking = new Parking(
            "n1",
            Duration.ofSeconds(1),
            new StandbyReferee() {
                @Override
                public StandbyReferee.Mode mode() {
                    return mode;
                }
            },
            reported::add);

    @Test
    void standbyWithoutASourceIsReportedAsParked() {
        parking.park(7, "another build decides");

        mode = StandbyReferee.Mode.OFF;
        parking.look(true);

        assertThat(parking.lastingRefusal()).contains("parked after index 7");
        assertThat(reported).containsExactly("another build decides");
    }
}
