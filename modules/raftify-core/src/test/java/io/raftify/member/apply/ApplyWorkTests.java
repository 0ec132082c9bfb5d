package io.raftify.member.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.member.wire.Entry;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class ApplyWorkTests {

    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    @Test
    void waitsForQueriesAreAShareOfTheirOwn() {
        ApplyWork work = new ApplyWork();
        work.takeReading(0);
        assertThat(work.blocked()).isZero();

        work.applied(Entry.getDefaultInstance(), true, 3 * SECOND, 2 * SECOND);
        work.takeReading(4 * SECOND);

        assertThat(work.utilization()).isEqualTo(0.25);
        assertThat(work.blocked()).isEqualTo(0.5);
    }
}
