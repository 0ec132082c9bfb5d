package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ContractTests {

    private static final Set<String> current = new TreeSet<>();

    @BeforeAll
    static void describeThisVersion(@TempDir Path work) throws Exception {
        current.addAll(Contract.describe(
                JavaApi.supportedStubs(JavaApi.SUPPORTED_TYPES).keySet(), work));
    }

    @ParameterizedTest
    @MethodSource("io.raftify.compatibility.Release#all")
    void releasedPropertiesRoutesMetersAndFlagsRemain(Release release) throws Exception {
        Path report = Files.write(Path.of("target", "contract.txt").toAbsolutePath(), current);
        List<String> released = Files.readAllLines(release.file("contract.txt"));
        Path exceptions = release.file("compatible-changes.txt");
        List<String> accepted = Files.exists(exceptions) ? Files.readAllLines(exceptions) : List.of();

        assertThat(released)
                .map(fact -> fact.substring(0, fact.indexOf(' ')))
                .containsOnly("annotation", "record", "property", "cli", "grpc", "route", "meter");
        assertThat(released.stream().filter(fact -> !current.contains(fact) && !accepted.contains(fact)))
                .as(
                        "Facts of release %s that are missing from %s. Restore them, or, if no user can be affected, copy them to %s with the reason",
                        release.revision(), report, exceptions)
                .isEmpty();
    }
}
