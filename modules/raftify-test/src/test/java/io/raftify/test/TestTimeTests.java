package io.raftify.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Import;

@NullMarked
@ReplicatedBeanTest
@Import({ExpiringLocks.class, Offers.class})
class TestTimeTests {
    @Autowired
    ExpiringLocks locks;

    @Autowired
    TestTime time;

    @Test
    void advancingExpiresALockOnASingleMember() {
        assertThat(locks.acquire("job")).isTrue();
        assertThat(locks.isHeld("job")).isTrue();
        time.advance(Duration.ofMinutes(10));
        assertThat(locks.isHeld("job")).isFalse();
    }

    @Test
    void advancingClosesAnOffer(@Autowired Offers offers) {
        offers.open("spring-sale");
        assertThat(offers.isOpen("spring-sale")).isTrue();
        time.advance(Duration.ofMinutes(10));
        assertThat(offers.isOpen("spring-sale")).isFalse();
    }

    @Test
    void timeCannotGoBackOrOverflow() {
        assertThatThrownBy(() -> time.advance(Duration.ofSeconds(-1))).hasMessageContaining("only moves forward");
        assertThatThrownBy(() -> time.advance(Duration.ofSeconds(Long.MAX_VALUE)))
                .hasMessageContaining("1,000 years");
    }
}
