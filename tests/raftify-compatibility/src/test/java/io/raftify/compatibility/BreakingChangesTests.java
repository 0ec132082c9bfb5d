package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.compatibility.BreakingChanges.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

class BreakingChangesTests {

    private static final String CHANGELOG = """
            # Changelog

            ## Unreleased

            ### Breaking changes

            - **Remove `size()`.** Call **`count()`** instead.

            ### Added

            - **An addition.**

            ## Earlier

            ### Breaking changes

            - **An earlier step.**
            """;

    private static final BreakingChanges LISTED = new BreakingChanges("""
            # A comment
            step: Remove `size()`.
            api Box.size(): METHOD_REMOVED
            bean reads the (clock|date)

            harmless: It forbids an addition.
            test BoxTests/hasExactlyTheseFields
            """);

    @Test
    void everyListedBreakHasItsStepInTheChangelog() throws IOException {
        String changelog = Files.readString(Workspace.CHECKOUT.resolve("CHANGELOG.md"));

        assertThat(BreakingChanges.read().problems(changelog))
                .as(BreakingChanges.FILE)
                .isEmpty();
    }

    @Test
    void onlyTheLeadOfABreakingChangeInTheFirstSectionIsAStep() {
        assertThat(LISTED.problems(CHANGELOG)).isEmpty();
        for (String other : List.of("`count()`", "An addition.", "An earlier step.")) {
            assertThat(new BreakingChanges("step: " + other + "\napi Box").problems(CHANGELOG))
                    .containsExactly("The changelog lacks the step: " + other);
        }
    }

    @Test
    void malformedLinesAreReported() {
        assertThat(new BreakingChanges("api Box\nharmless: Empty.\nharmless: Misspelled.\ntests BoxTests")
                        .problems(CHANGELOG))
                .containsExactly(
                        "The entry has no group: api Box",
                        "The group has no entries: harmless: Empty.",
                        "The line has no known kind: tests BoxTests");
    }

    @Test
    void breakWithoutAnEntryFails() {
        LISTED.assertLists(Kind.API, List.of("Box.size(): METHOD_REMOVED"), "");

        assertThatThrownBy(() ->
                        LISTED.assertLists(Kind.API, List.of("Box.size(): METHOD_REMOVED", "Lid: CLASS_REMOVED"), ""))
                .hasMessageEndingWith("step.\napi Lid: CLASS_REMOVED");
    }

    @Test
    void entryWithoutABreakFails() {
        LISTED.assertLists(Kind.CONTRACT, List.of(), "");

        assertThatThrownBy(() -> LISTED.assertLists(Kind.TEST, List.of(), ""))
                .hasMessageEndingWith("Remove the entry that is no break: test BoxTests/hasExactlyTheseFields");
    }

    @Test
    void entryOfATestCoversItsInvocationsOnly() {
        LISTED.assertLists(Kind.TEST, List.of("BoxTests/hasExactlyTheseFields/#2"), "");

        assertThatThrownBy(() -> LISTED.assertLists(Kind.TEST, List.of("BoxTests/hasExactlyTheseFieldsToo"), ""))
                .hasMessageContaining("\ntest BoxTests/hasExactlyTheseFieldsToo");
    }

    @Test
    void entryOfABeanIsAPatternForItsRefusal() {
        LISTED.assertLists(Kind.BEAN, List.of("buy() reads the clock", "sell() reads the date"), "");

        assertThatThrownBy(() -> LISTED.assertLists(Kind.BEAN, List.of("buy() reads the clock", "reads a file"), ""))
                .hasMessageEndingWith("step.\nbean reads a file");
    }
}
