package io.raftify.replication.agreement;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LargeCopiesTests {

    /** A history has the letter L for a large copy of 40 s, l for a large one of 3 s, and a dot for a small one. */
    @ParameterizedTest
    @CsvSource({
        "LL, true, false",
        "LLL, true, true",
        "LLl, false, false",
        "L.L..L, true, true",
        "L.L.L., true, true",
        "l.l..l, false, false",
        "LL...L, true, false",
        "LLL..., true, false"
    })
    void switchGoesOnOrWarnsUnlessTheCopiesHaveConverged(String history, boolean delaysSwitch, boolean warns) {
        LargeCopies copies = new LargeCopies();
        history.chars().forEach(copy -> copies.count(new Event.Copied(copy != '.', copy == 'L' ? 40_000 : 3_000)));

        copies.began();

        assertThat(copies.delaysSwitch()).isEqualTo(delaysSwitch);
        assertThat(copies.areTooLong()).isEqualTo(warns);
    }
}
