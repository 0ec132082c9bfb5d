package io.raftify.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

@NullMarked
class WarningsTests {

    private final Warnings warnings = new Warnings();

    @Test
    void warningShowsOnlyWhileItsSourceReportsIt() {
        AtomicReference<@Nullable String> message = new AtomicReference<>();
        warnings.add("added", message::get);
        assertThat(warnings.with(Map.of())).isEmpty();

        message.set("Added.");
        assertThat(warnings.with(Map.of("own", "Own.")))
                .containsExactly(entry("added", "Added."), entry("own", "Own."));

        message.set(null);
        assertThat(warnings.with(Map.of())).isEmpty();
    }

    @Test
    void messagesOfOneNameAreJoinedUpToALimit() {
        for (String message : new String[] {"B.", "B.", "C.", "D.", "E.", "F.", "G."}) {
            warnings.add("name", () -> message);
        }

        assertThat(warnings.with(Map.of("name", "A."))).containsExactly(entry("name", "A. B. C. D. E. (2 more)"));
    }

    @Test
    void failingSourceIsReportedAndHidesNoOther() {
        warnings.add("failing", () -> {
            throw new IllegalStateException("secret");
        });
        warnings.add("other", () -> "Other.");

        assertThat(warnings.with(Map.of()))
                .containsExactly(
                        entry("failing", "The check for this warning failed with java.lang.IllegalStateException."),
                        entry("other", "Other."));
    }
}
