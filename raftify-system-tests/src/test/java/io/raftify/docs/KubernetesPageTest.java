package io.raftify.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

/** What the objects in docs/kubernetes.md must say so that three pods become a cluster, and remain one. */
class KubernetesPageTest {

    private final Map<String, PropertySource<?>> objects = new HashMap<>();

    KubernetesPageTest() throws IOException {
        String page = Files.readString(Path.of("../docs/kubernetes.md"));
        int begin = page.indexOf("```yaml\n") + 8;
        for (PropertySource<?> object : yaml(page.substring(begin, page.indexOf("```", begin)))) {
            objects.put(object.getProperty("kind") + " " + object.getProperty("metadata.name"), object);
        }
    }

    @Test
    void everyPodIsListedWithTheAddressThatItHasBeforeItIsReady() throws IOException {
        PropertySource<?> pods = objects.get("StatefulSet box-office");
        String domain = (String) pods.getProperty("spec.serviceName");
        PropertySource<?> service = objects.get("Service " + domain);
        PropertySource<?> settings = yaml((String)
                        objects.get("ConfigMap box-office").getProperty("data.application.yml"))
                .get(0);

        assertThat(pods.getProperty("spec.replicas")).isEqualTo(3);
        for (int i = 0; i < 3; i++) {
            assertThat(settings.getProperty("raftify.cluster.peers.box-office-" + i))
                    .isEqualTo("box-office-" + i + "." + domain + ":9090");
        }
        assertThat(settings.getProperty("raftify.cluster.peers.box-office-3")).isNull();
        assertThat(settings.getProperty("raftify.node-id")).isEqualTo("${HOSTNAME}");
        assertThat(service.getProperty("spec.clusterIP")).isEqualTo("None");
        assertThat(service.getProperty("spec.publishNotReadyAddresses")).isEqualTo(true);
        assertThat(service.getProperty("spec.selector.app"))
                .isEqualTo(pods.getProperty("spec.template.metadata.labels.app"));
    }

    @Test
    void allPodsStartAtOnceAndOneAtATimeMayGo() {
        PropertySource<?> pods = objects.get("StatefulSet box-office");
        PropertySource<?> budget = objects.get("PodDisruptionBudget box-office");
        String container = "spec.template.spec.containers[0].";

        assertThat(pods.getProperty("spec.podManagementPolicy")).isEqualTo("Parallel");
        assertThat(pods.getProperty(container + "readinessProbe.httpGet.path")).isEqualTo("/actuator/health/readiness");
        assertThat(pods.getProperty(container + "livenessProbe.httpGet.path")).isEqualTo("/actuator/health/liveness");
        assertThat(pods.getProperty(container + "lifecycle.preStop.exec.command[0]"))
                .isEqualTo("sleep");
        assertThat(budget.getProperty("spec.maxUnavailable")).isEqualTo(1);
        assertThat(budget.getProperty("spec.selector.matchLabels.app"))
                .isEqualTo(pods.getProperty("spec.template.metadata.labels.app"));
    }

    private static List<PropertySource<?>> yaml(String text) throws IOException {
        return new YamlPropertySourceLoader().load("page", new ByteArrayResource(text.getBytes()));
    }
}
