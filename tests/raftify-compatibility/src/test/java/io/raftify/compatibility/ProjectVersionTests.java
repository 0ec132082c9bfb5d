package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class ProjectVersionTests {

    /** A module with a literal version builds with the default version, and would fail only in a release. */
    @Test
    void everyModuleTakesItsVersionFromTheRootPom() throws IOException {
        List<Path> poms = Pattern.compile("<module>(.*)</module>")
                .matcher(Files.readString(Workspace.CHECKOUT.resolve("pom.xml")))
                .results()
                .map(module -> Workspace.CHECKOUT.resolve(module.group(1)).resolve("pom.xml"))
                .toList();

        assertThat(poms)
                .isNotEmpty()
                .allSatisfy(pom -> assertThat(pom)
                        .content()
                        .contains("<version>${revision}</version>")
                        .doesNotContain("-SNAPSHOT"));
    }
}
