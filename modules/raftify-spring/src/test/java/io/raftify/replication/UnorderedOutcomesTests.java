package io.raftify.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.internal.FormatFeature;
import io.raftify.replication.outcome.ExceptionFields;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The sets of {@code Set.of} have the same order in the outcomes of all members. For texts, that is the natural order. */
@NullMarked
class UnorderedOutcomesTests {

    private static final List<String> SORTED = List.of("a", "b", "k", "one", "three", "two", "x", "zero");

    private static final String TAGS = """
        static final class Status {
            static final Status OPEN = new Status("open");
            final String label;
            private Status(String label) { this.label = label; }
        }
        record Tagged(Status status, Set<String> tags) {
            public String toString() { return (status == Status.OPEN) + " " + new TreeSet<>(tags); }
        }
        public static class Tags {
            @ReplicatedState Set<String> tags = new TreeSet<>();
            @ReplicatedCommand("set") public Collection<String> set(List<String> all) { tags = Set.copyOf(all); return tags; }
            @ReplicatedCommand("get") public Set<String> get() { return tags; }
            @ReplicatedCommand("graph") public Tagged graph() { return new Tagged(Status.OPEN, tags); }
        }
        """;

    static class Missing extends RuntimeException {
        final Set<String> names;

        Missing(Set<String> names) {
            this.names = names;
        }
    }

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    @Test
    void resultHasOneOrderBeforeAndAfterARestore() throws IOException {
        new CompiledApp(directory, TAGS).run("Tags", member -> {
            assertThat(member.call("set", SORTED)).hasToString(SORTED.toString());
            assertThat(member.call("graph")).hasToString("true " + SORTED);

            member.node().restore(member.node().writeSnapshot());

            assertThat(member.call("get")).hasToString(SORTED.toString());
        });
    }

    @Test
    void fieldOfAnExceptionHasOneOrder() {
        var fields = ExceptionFields.write(new Missing(Set.copyOf(SORTED)), FormatFeature.highestLevel());

        assertThat(ExceptionFields.create(Missing.class, null, null, fields))
                .isInstanceOfSatisfying(
                        Missing.class, copy -> assertThat(copy.names).containsExactlyElementsOf(SORTED));
    }
}
