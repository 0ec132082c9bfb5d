package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.compatibility.BreakingChanges.Kind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ContractTests {

    @Test
    void releasedPropertiesRoutesMetersAndFlagsRemain(@TempDir Path work) throws Exception {
        Set<String> current = Contract.describe(
                JavaApi.supportedStubs(JavaApi.SUPPORTED_TYPES).keySet(), work);
        Path report = Files.write(Path.of("target", "contract.txt").toAbsolutePath(), current);
        List<String> released = Files.readAllLines(Release.latest().file("contract.txt"));

        assertThat(released)
                .map(fact -> fact.substring(0, fact.indexOf(' ')))
                .containsOnly("annotation", "record", "property", "cli", "grpc", "route", "meter");
        BreakingChanges.read()
                .assertLists(
                        Kind.CONTRACT,
                        released.stream()
                                .filter(fact -> !current.contains(fact))
                                .toList(),
                        "Restore the facts that are missing from " + report + ".");
    }
}
