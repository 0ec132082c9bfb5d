package io.raftify.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftify.replication.support.SessionPosition;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SessionTokenTests {

    private static SessionPosition current() {
        return Objects.requireNonNull(SessionPosition.current());
    }

    @Test
    void itIsThereBetweenOpeningAndClosingAndNeverGoesBack() {
        assertThat(SessionPosition.current()).isNull();
        try (SessionToken position = SessionToken.begin()) {
            assertThat(position.token()).isEqualTo("v1-0");
            current().seen(7);
            current().seen(5);
            assertThat(position.index()).isEqualTo(7);
        }
        assertThat(SessionPosition.current()).isNull();
    }

    @Test
    void aTokenIsTakenUpElsewhere() {
        String token;
        try (SessionToken position = SessionToken.resume(null)) {
            current().seen(42);
            token = position.token();
        }
        try (SessionToken position = SessionToken.resume(" " + token)) {
            assertThat(position.index()).isEqualTo(42);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"42", "v1-", "v1--1", "v1-042", "v2-42", "v1-4 2", "v1-9999999999999999999", "v1-4\u0662"})
    void whatIsNoTokenIsRefusedAndLeavesNothingOpen(String token) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SessionToken.resume(token))
                .withMessageContaining("v1-42");
        assertThat(SessionPosition.current()).isNull();
    }

    @Test
    void oneInsideAnotherBeginsWhereThatStandsAndThatGoesOnWhereItEnds() {
        try (SessionToken outer = SessionToken.begin()) {
            SessionPosition ofOuter = current();
            ofOuter.seen(3);
            try (SessionToken inner = SessionToken.resume("v1-2")) {
                assertThat(inner.index()).isEqualTo(3);
                current().seen(9);
                assertThatIllegalStateException().isThrownBy(outer::close).withMessageContaining("still open");
            }
            assertThat(SessionPosition.current()).isSameAs(ofOuter);
            assertThat(outer.index()).isEqualTo(9);
        }
    }

    @Test
    void anotherThreadHasItOnlyWhereATaskWasWrapped() throws Exception {
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try (SessionToken position = SessionToken.begin()) {
            assertThat(thread.submit(SessionPosition::current).get()).isNull();
            assertThat(thread.submit(position.wrap(SessionPosition::current)).get())
                    .isSameAs(current());
            assertThat(thread.submit(SessionPosition::current).get()).isNull();
            assertThat(thread.submit(() -> {
                                try {
                                    position.close();
                                    return "closed";
                                } catch (IllegalStateException refused) {
                                    return refused.getMessage();
                                }
                            })
                            .get())
                    .contains("by the thread that opened it");
        } finally {
            thread.shutdownNow();
        }
    }

    @Test
    void closingAgainDoesNoHarm() {
        SessionToken position = SessionToken.begin();
        position.close();
        try (SessionToken next = SessionToken.begin()) {
            position.close();
            current().seen(4);
            assertThat(next.index()).isEqualTo(4);
        }
    }
}
