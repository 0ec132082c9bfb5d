package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.member.FreePorts;
import io.raftify.node.PeerStatus;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeSettings;
import io.raftify.replication.lost.CopyWatch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.test.annotation.DirtiesContext;

/** Configured like the test that Spring Initializr generates: no property and no annotation of the test kit. */
@SpringBootTest(classes = StandaloneTests.App.class, properties = "raftify.determinism.check=warn")
@DirtiesContext
@ExtendWith(OutputCaptureExtension.class)
class StandaloneTests {

    @TempDir
    Path directory;

    @Test
    void contextLoads(@Autowired Inventories.Inventory inventory, @Autowired RaftNodeSettings settings) {
        assertThat(inventory.add("pen", 5)).isEqualTo(5);
        assertThat(settings.dataDir()).isNull();
    }

    @Test
    void onlyAStandaloneMemberWatchesCopies(@Autowired Environment standalone) {
        assertThat(standalone.getProperty(CopyWatch.ENABLED)).isEqualTo("true");
        try (ConfigurableApplicationContext member =
                start(App.class, "node-id=n1", "cluster.peers=n1=127.0.0.1:" + FreePorts.one())) {
            assertThat(member.getEnvironment().getProperty(CopyWatch.ENABLED)).isNull();
        }
    }

    @Test
    void deployedApplicationWithoutConfigurationFailsAndShowsTheLine() {
        assertThat(FailedStart.of(App.class).getAction()).contains("raftify.standalone=true");
    }

    @Test
    void memoryStoreIsRefusedBesideDataWhosePathNeedsNormalizing() {
        String quoted = "data-dir=\"" + directory + "\"";
        start(App.class, "standalone=true", quoted).close();

        assertThatException()
                .isThrownBy(() -> start(App.class, "standalone=true", quoted, "storage.type=memory"))
                .withStackTraceContaining("holds the data of a member");
    }

    @Test
    void cloudPlatformNeedsADataDirectoryUnlessTheStoreIsInMemory() {
        SpringApplicationBuilder pod = new SpringApplicationBuilder(App.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties(
                        "raftify.standalone=true",
                        "raftify.determinism.check=warn",
                        "spring.main.cloud-platform=kubernetes");

        assertThatException()
                .isThrownBy(() -> pod.build().run())
                .withStackTraceContaining("would be lost with the container");

        pod.build().run("--raftify.data-dir=" + directory).close();
        pod.build().run("--raftify.storage.type=memory").close();
    }

    @Test
    @Tag("slow")
    void standaloneMemberKeepsItsDataAndGrows() {
        try (ConfigurableApplicationContext first = start(App.class, "standalone=true")) {
            first.getBean(Inventories.Inventory.class).add("pen", 5);
        }
        String own = "cluster.peers=n1=127.0.0.1:" + FreePorts.one();
        try (ConfigurableApplicationContext first = start(App.class, "standalone=true", own);
                ConfigurableApplicationContext second =
                        start(App.class, "node-id=n2", "cluster.join=true", own + ",n2=127.0.0.1:" + FreePorts.one())) {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> first.getBean(RaftNode.class).status().peers().stream()
                            .anyMatch(PeerStatus::voter));

            assertThat(second.getBean(Inventories.Inventory.class).add("pen", 1))
                    .isEqualTo(6);
        }
    }

    @Test
    void memberParkedByAnEditedSignatureNamesAllWaysOut(CapturedOutput output) {
        String own = "cluster.peers=n1=127.0.0.1:" + FreePorts.one();
        try (ConfigurableApplicationContext before =
                start(App.class, "standalone=true", own, "snapshot.shutdown-timeout=0")) {
            before.getBean(Inventories.Inventory.class).add("pen", 5);
        }
        try (ConfigurableApplicationContext after = start(EditedApp.class, "standalone=true", own)) {
            assertThat(await().atMost(Duration.ofMinutes(1))
                            .until(() -> after.getBean(RaftNode.class).status().parked(), Objects::nonNull))
                    .contains("Deploy here a version", "version = 2", "CommandUpcaster", "reset");
            assertThat(output).contains("delete " + directory.resolve("n1"));
        }
    }

    private ConfigurableApplicationContext start(Class<?> application, String... properties) {
        return new SpringApplicationBuilder(application)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties(
                        "raftify.data-dir=" + directory + "/${raftify.node-id}",
                        "raftify.proposal.timeout=60s",
                        "raftify.determinism.check=warn")
                .run(Stream.of(properties).map(each -> "--raftify." + each).toArray(String[]::new));
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({AopAutoConfiguration.class, RaftifyAutoConfiguration.class})
    static class App {

        @Bean
        Inventories.Original inventory() {
            return new Inventories.Original();
        }
    }

    @ImportAutoConfiguration({AopAutoConfiguration.class, RaftifyAutoConfiguration.class})
    static class EditedApp {

        @Bean
        Edited inventory() {
            return new Edited();
        }
    }

    static class Edited {

        @ReplicatedState
        private final Map<String, Integer> stock = new HashMap<>();

        @ReplicatedCommand("inventory.add")
        public int add(String sku, int boxes, int perBox) {
            return stock.merge(sku, boxes * perBox, Integer::sum);
        }
    }
}
