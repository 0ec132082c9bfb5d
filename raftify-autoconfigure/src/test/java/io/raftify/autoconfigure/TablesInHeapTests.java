package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.node.RaftNode;
import io.raftify.testing.ChildProcess;
import io.raftify.testing.Processes;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
@Tag("slow")
class TablesInHeapTests {

    @Test
    void memberWarnsIfTheLibraryCannotBeLoaded(@TempDir Path root) throws Exception {
        assertThat(warnings("-Dlmdbjava.extract.dir=" + root.resolve("absent"), root))
                .contains("tablesInHeap=", "could not be loaded");
    }

    @Test
    void memberWithoutAUsableTemporaryDirectoryHasNoWarning(@TempDir Path root) throws Exception {
        String unusable =
                System.getProperty("raftify.test.noexec", root.resolve("absent").toString());

        assertThat(warnings("-Djava.io.tmpdir=" + unusable, root)).isEqualTo("warnings {}");
    }

    private static String warnings(String option, Path root) throws Exception {
        try (ChildProcess jvm = Processes.fork(OneMember.class, List.of(option), root)) {
            return jvm.lineStartingWith("warnings");
        }
    }

    static final class OneMember {
        public static void main(String[] arguments) {
            // The bean reads its member's name on purpose, which is a warning of its own.
            try (Members members = new Members(
                            1, Path.of(arguments[0]), RepairedMemberTests.App.class, "raftify.determinism.check=off")
                    .start()) {
                members.bean("n1", RepairedMemberTests.Notes.class).add("note");
                System.out.println(
                        "warnings " + members.bean("n1", RaftNode.class).warnings());
            }
        }
    }
}
