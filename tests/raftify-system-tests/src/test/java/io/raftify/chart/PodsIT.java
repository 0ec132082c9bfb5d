package io.raftify.chart;

import static io.raftify.chart.Release.NAME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/kubernetes.md in real pods. This machine must reach the addresses of pods and Services. */
@Tag("slow")
@EnabledIfEnvironmentVariable(named = Installation.KUBECONFIG, matches = ".+")
class PodsIT {
    private static String original;

    private final Sales sales = new Sales();
    private final Path work;
    private final Installation cluster;

    PodsIT(@TempDir Path work) throws Exception {
        this.work = work;
        this.cluster = new Installation(work);
        cluster.set("image", original);
    }

    @BeforeAll
    static void buildImage(@TempDir Path work) throws Exception {
        original = SampleImages.original(work);
    }

    @AfterEach
    void deleteNamespace() throws Exception {
        cluster.close();
    }

    @Test
    void editedCommandIsDeployedAndRolledBackWithoutAFailedCall() throws Throwable {
        String edited = SampleImages.edited(work);
        URI service = install();

        List<String> failures = sales.during(service, () -> {
            cluster.set("image", edited);
            cluster.apply();
            cluster.awaitMembers(3);
            cluster.helm("rollback", NAME);
            cluster.awaitMembers(3);
        });

        assertThat(failures).isEmpty();
        assertThat(sales.spellings()).containsExactly("buyer", "BUYER", "buyer");
        assertNothingLost(3);
    }

    private URI install() throws Exception {
        cluster.apply();
        cluster.awaitMembers(3);
        return awaitRouting(NAME);
    }

    private URI awaitRouting(String name) throws Exception {
        URI service = cluster.service(name);
        await().atMost(Release.TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> Sales.get(service.resolve("/shows")).isArray());
        return service;
    }

    private void assertNothingLost(int members) throws Exception {
        for (int member = 0; member < members; member++) {
            sales.assertAllKeptBy(cluster.pod(member));
        }
    }
}
