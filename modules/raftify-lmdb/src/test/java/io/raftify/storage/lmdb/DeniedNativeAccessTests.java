package io.raftify.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.node.NodeStartException;
import io.raftify.testing.Processes;
import io.raftify.testing.QuickStart;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;

/** Loads LMDB in a JVM that denies native access, which JEP 472 plans as the default. */
@NullMarked
@Tag("extended")
@EnabledForJreRange(minVersion = 24)
class DeniedNativeAccessTests {

    private static final String DENY = "--illegal-native-access=deny";
    private static final String ENABLE = "--enable-native-access=ALL-UNNAMED";
    private static final String LOADED = "The library is loaded";

    @Test
    void everyFailureNamesTheOptionInsteadOfTheDirectory() throws Exception {
        assertThat(run(DENY)).containsSubsequence(ENABLE, ENABLE).doesNotContain("java.io.tmpdir", LOADED);
    }

    @Test
    void theAdvisedOptionWorks() throws Exception {
        assertThat(run(DENY, ENABLE)).contains(LOADED);
    }

    private static String run(String... options) throws Exception {
        return Processes.run(
                        Processes.java(QuickStart.options(options), LoadTwice.class, List.of()), Duration.ofMinutes(3))
                .successfully();
    }

    static final class LoadTwice {
        public static void main(String[] arguments) {
            for (int attempt = 0; attempt < 2; attempt++) {
                try {
                    NativeLibrary.load();
                    System.out.println(LOADED);
                } catch (NodeStartException failure) {
                    System.out.println(failure.getMessage());
                }
            }
        }
    }
}
