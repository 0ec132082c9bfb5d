package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.node.RaftNodeSettings;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.replication.ReplicationSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;

/** Properties as people type them. The contexts are lazy and have no lifecycle, so no member starts. */
@Tag("extended")
@ExtendWith(OutputCaptureExtension.class)
class TypedPropertiesTests {

    @TempDir
    Path directory;

    private final Map<String, Object> variables = new HashMap<>();

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        ${UNSET_DATA} | the variable 'UNSET_DATA' is not set
        $DATA         | $DATA was not expanded
        $(POD_NAME)   | $(POD_NAME) was not expanded
        %DATA%        | %DATA% was not expanded
        {{ .Data }}   | {{ .Data }} was not expanded
        @data.dir@    | @data.dir@ was not expanded
        """)
    void unexpandedVariableIsRejectedUnlessDataIsAlreadyThere(String variable, String message, CapturedOutput output)
            throws IOException {
        Path literal = directory.resolve(variable).resolve("n1");
        String yaml = "data-dir: '" + literal + "'";
        assertThatThrownBy(() -> settings(yaml)).hasStackTraceContaining(message);
        assertThat(directory).isEmptyDirectory();

        Files.createFile(Files.createDirectories(literal).resolve("member.lock"));

        assertThat(settings(yaml).dataDir()).isEqualTo(literal);
        assertThat(output).contains(message, "keeps using '" + literal);
    }

    @ParameterizedTest
    @ValueSource(strings = {"~/data", "~/data ", "\"~/data\""})
    void tildeIsTheHomeDirectory(String typed) {
        variables.put("USER_HOME", directory.toString());
        try (ConfigurableApplicationContext context = context("data-dir: '" + typed + "'")) {
            assertThat(context.getBean(RaftNodeSettings.class).dataDir()).isEqualTo(directory.resolve("data"));
            assertThat(context.getBean(ReplicationSettings.class).toString())
                    .contains(directory.resolve("data/diverged").toString());
        }
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void directoryUnderTheLiteralNameStaysInUse(CapturedOutput output) throws IOException {
        Path literal = Files.createDirectories(directory.resolve("data "));
        Files.createFile(literal.resolve("member.lock"));

        assertThat(settings("data-dir: '" + literal + "'").dataDir()).isEqualTo(literal);
        assertThat(output).contains("keeps using");
    }

    @Test
    void fileUrlIsAPath() {
        assertThat(settings("data-dir: " + directory.resolve("a b").toUri()).dataDir())
                .isEqualTo(directory.resolve("a b"));
    }

    @Test
    void unusedValuesAreNotRejected() {
        assertThat(settings("data-dir: '${UNSET}', storage.type: memory").dataDir())
                .isNull();
        try (ConfigurableApplicationContext context =
                load("raftify: {enabled: false, node-id: '${UNSET}', data-dir: '${UNSET}', cluster.peers: 'n1=a:1'}")) {
            assertThat(context.getBean(RaftifyProperties.class).enabled()).isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        election.timout: 2s         | 'raftify.election.timout'  | 'raftify.election.timeout'
        cluster: {n2: 'b:2'}        | 'raftify.cluster.n2'       | 'raftify.cluster.peers.n2'
        peers: {n2: 'b:2'}          | 'raftify.peers.n2'         | 'raftify.cluster.peers.n2'
        election-timeout: 2s        | 'raftify.election-timeout' | 'raftify.election.timeout'
        data.dir: x                 | 'raftify.data.dir'         | 'raftify.data-dir'
        allow-insecure: true        | 'raftify.allow-insecure'   | 'raftify.transport.allow-insecure'
        client.member: 'b:2'        | 'raftify.client.member'    | 'raftify.client.members'
        cluster.node-id: n1         | 'raftify.cluster.node-id'  | 'raftify.node-id'
        service.enable: true        | 'raftify.service.enable'   | 'raftify.service.enabled'
        backup.locaton: s3://b      | 'raftify.backup.locaton'   | 'raftify.backup.location'
        """)
    void unknownKeyFailsTheStartAndNamesTheNearest(String yaml, String subject, String nearest) {
        assertThatThrownBy(() -> settings(yaml))
                .hasStackTraceContaining(subject)
                .hasStackTraceContaining(nearest);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        coordination.enabled: true  | 'raftify.coordination.enabled' | unknown and ignored
        service.enabled: 'yes'      | 'raftify.service.enabled'  | exactly true or false
        proposal.timeout: 5         | 'raftify.proposal.timeout' | means 5 milliseconds
        snapshot.bytes: 64          | 'raftify.snapshot.bytes'   | means 64 bytes
        cluster.peers.n2: '${H2}:1' | 'raftify.cluster.peers.n2' | variable 'H2' is not set
        cluster.peers.n2: 'own:1'   | 'raftify.cluster.peers'    | same address
        cluster.peers: nonsense     | 'nonsense'                 | Only the entries
        """)
    void doubtfulConfigurationStartsWithAWarning(String yaml, String subject, String advice, CapturedOutput output) {
        assertThat(settings(yaml).nodeId()).isEqualTo("n1");
        assertThat(output.getAll().lines()).anySatisfy(line -> assertThat(line).contains("WARN", subject, advice));
    }

    @Test
    void valueInPlaceOfASectionNamesTheProperty() {
        assertThatThrownBy(() -> settings("storage: memory"))
                .hasStackTraceContaining("'raftify.storage'")
                .hasStackTraceContaining("nearest known property is 'raftify.storage.type'");
    }

    @Test
    void wrongPrefixAndMisspelledVariableAreReportedWithoutValues(CapturedOutput output) {
        variables.put("RAFTIFY_ELECTION_TIMOUT", "hunter2");
        try (ConfigurableApplicationContext context = load("{spring.raftify.node-id: n1, raftfy.data-dir: d}")) {
            context.getBean(RaftifyProperties.class);
        }

        assertThat(output)
                .contains("mean 'raftify.node-id'", "mean 'raftify.data-dir'", "RAFTIFY_ELECTION_TIMOUT")
                .doesNotContain("hunter2");
    }

    @Test
    void validSpellingsCauseNoWarning(CapturedOutput output) {
        variables.putAll(Map.of(
                "RAFTIFY_NODE_ID",
                "n1",
                "RAFTIFY_PROPOSAL_MAXSIZE",
                "1MB",
                "RAFTIFY_CLUSTER_PEERS_N2",
                "b:2",
                "RAFTIFY_TOKEN",
                "t",
                "RAFTIFY_SERVICE_HOST",
                "h",
                "RAFTIFY_PORT_80_TCP_PORT",
                "80",
                "RAFTIFY_0_SERVICE_HOST",
                "h",
                "RAFTIFY_BASE",
                "base"));

        RaftNodeSettings settings = settings(
                "dataDir: '${RAFTIFY_BASE}/n1', proposal.max_pending: 3, snapshot.interval: 0, state.discard: [a.b], read: , repair: {}, test.seed: 1");

        assertThat(settings.peers()).containsOnlyKeys("n1", "n2");
        // The build passes system properties of its own to the tests.
        assertThat(output.getAll().lines().filter(line -> !line.contains("systemProperties")))
                .noneMatch(line -> line.contains("The property"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'n1=n1.app:1,n2=n2.app:2'",
                "' n1 = n1.app:1 ; n2 = n2.app:2, '",
                "'n1@n1.app:1 n2@n2.app:2'",
                "'n1:n1.app:1,n2:n2.app:2'",
                "'{\"n1\": \"n1.app:1\", \"n2\": \"n2.app:2\"}'",
                "['n1=n1.app:1', 'n2=n2.app:2']",
                "['n1.app:1', 'n2.app:2']",
                "[{n1: 'n1.app:1'}, {n2: 'n2.app:2'}]",
                "[{id: n1, address: 'n1.app:1'}, {node-id: n2, host: n2.app, port: 2}]"
            })
    void peersAreAcceptedAsAListOrAString(String peers) {
        assertThat(peersOf("n1", peers)).isEqualTo("n1=n1.app:1, n2=n2.app:2");
    }

    @Test
    void peersInOneVariableReplaceThoseOfTheFile() {
        variables.put("RAFTIFY_CLUSTER_PEERS", "app-0=host0:7400,App_1=[::1]:7400");

        assertThat(MemberSettings.describe(settings("node-id: app-0").peers()))
                .isEqualTo("App_1=[::1]:7400, app-0=host0:7400");
    }

    @Test
    void variableOverridesOnePeerOfAMap() {
        variables.put("RAFTIFY_CLUSTER_PEERS_APP_0", "other:7");
        variables.put("RAFTIFY_CLUSTER_PEERS_N2", "other:8");

        // The binder's result for the map form, which existing clusters depend on.
        Map<String, String> expected = Binder.get(environment("raftify.cluster.peers: {app-0: 'a:1', N2: 'b:2'}"))
                .bind("raftify.cluster.peers", Bindable.mapOf(String.class, String.class))
                .get();
        assertThat("{" + peersOf("app-0", "{app-0: 'a:1', N2: 'b:2'}") + "}")
                .isEqualTo(new TreeMap<>(expected).toString());
    }

    @Test
    void numericNodeIdsKeepTheirMeaning() {
        assertThat(peersOf("1", "['a:1', 'b:2']")).isEqualTo("0=a:1, 1=b:2");
        assertThat(peersOf("1", "{1: 'a:1', 2: 'b:2'}")).isEqualTo("1=a:1, 2=b:2");
        assertThat(peersOf("1", "['1=a:1', '2=b:2']")).isEqualTo("1=a:1, 2=b:2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        node-id: n2, cluster.peers: ['127.0.0.1:1']    | lacks a node id
        node-id: n2, cluster.peers: 'n2=a:1,n2=b:2'    | names 'n2' twice
        node-id: n2, cluster.peers: '${UNSET}'         | variable 'UNSET' is not set
        node-id: '${UNSET}'                            | variable 'UNSET' is not set
        read.timeout: '${UNSET}'                       | variable 'UNSET' is not set
        read.timeout: 1.500s                           | raftify.read.timeout
        election.timeout: 5                            | 'raftify.election.timeout' is 5ms
        proposal.max-size: -4095MB                     | is negative
        data-dir: "data\\n1"                           | control character
        data-dir: ~other/data                          | cannot be resolved
        standalone: true, cluster.peers.n2: 'b:2'      | 'raftify.standalone' is true
        """)
    void unusableValueIsRejectedWithItsCause(String yaml, String message) {
        assertThatThrownBy(() -> settings(yaml)).hasStackTraceContaining(message);
    }

    @ParameterizedTest
    @CsvSource({"FILE,file", "RocksDB,rocksdb"})
    void valuesAreAcceptedInCommonSpellings(String typed, String type) {
        RaftNodeSettings settings = settings(
                "node-id: 'n1 ', cluster.name: '\"orders\"', election.timeout: 1.5 seconds, snapshot: {interval: 1h30m, bytes: 1.5Gi, entries: '100,000'}, proposal.max-size: 2mb, storage.type: "
                        + typed);

        assertThat(settings.clusterName()).isEqualTo("orders");
        assertThat(settings.electionTimeout()).hasMillis(1500);
        assertThat(settings.snapshotInterval()).hasMinutes(90);
        assertThat(settings.snapshotBytes()).isEqualTo(3L << 29);
        assertThat(settings.snapshotEntries()).isEqualTo(100_000);
        assertThat(settings.maxProposalSize()).isEqualTo(2 << 20);
        assertThat(settings.storageType()).isEqualTo(type);
    }

    @Test
    void propertiesThatABeanAddsAreUsed() {
        try (ConfigurableApplicationContext context = context("data-dir: '${VOLUME}/n1'")) {
            // As a DynamicPropertyRegistrar or a discovery bean does, after the bean factory was post-processed.
            context.getEnvironment()
                    .getPropertySources()
                    .addFirst(new MapPropertySource(
                            "discovered", Map.of("raftify.cluster.peers.n2", "b:2", "VOLUME", directory.toString())));

            RaftNodeSettings settings = context.getBean(RaftNodeSettings.class);

            assertThat(settings.peers()).containsOnlyKeys("n1", "n2");
            assertThat(settings.dataDir()).isEqualTo(directory.resolve("n1"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"backup", "format", "monitoring", "repair", "replay", "state", "storage.lmdb"})
    void plainValueOfAnOptionalSectionIsAnUnknownProperty(String key) {
        assertThatThrownBy(() -> settings(key + ": mine"))
                .hasStackTraceContaining("'raftify." + key + "'")
                .hasStackTraceContaining("is unknown");
    }

    @Test
    void valuesThatCodeReadsFromTheEnvironmentAreNormalizedToo() {
        try (ConfigurableApplicationContext context = context("proposal.atomic: '\"true\"'")) {
            context.getBean(ReplicatedBeans.class);

            assertThat(context.getEnvironment().getProperty("raftify.proposal.atomic"))
                    .isEqualTo("true");
        }
    }

    @Test
    void standaloneNeedsNoOtherPropertyAndNamesItsNewDirectory(CapturedOutput output) {
        try (ConfigurableApplicationContext context = load("raftify.standalone: true")) {
            RaftNodeSettings settings = context.getBean(RaftNodeSettings.class);

            assertThat(settings.dataDir()).isEqualTo(Path.of("raftify-data", "n1"));
            assertThat(settings.storageType()).isEqualTo("file");
            assertThat(settings.peers()).containsOnlyKeys("n1");
        }
        assertThat(output)
                .contains("starts empty in '" + Path.of("raftify-data", "n1").toAbsolutePath(), "volume");
    }

    private String peersOf(String nodeId, String peers) {
        try (ConfigurableApplicationContext context =
                load("raftify: {data-dir: d, node-id: " + nodeId + ", cluster.peers: " + peers + "}")) {
            return MemberSettings.describe(
                    context.getBean(RaftNodeSettings.class).peers());
        }
    }

    private RaftNodeSettings settings(String yaml) {
        try (ConfigurableApplicationContext context = context(yaml)) {
            return context.getBean(RaftNodeSettings.class);
        }
    }

    private ConfigurableApplicationContext context(String yaml) {
        return load("raftify: {" + yaml + " }\n---\nraftify: {node-id: n1, data-dir: d, cluster.peers.n1: 'own:1'}");
    }

    private ConfigurableApplicationContext load(String yaml) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext() {
            @Override
            protected void finishBeanFactoryInitialization(ConfigurableListableBeanFactory beans) {
                removeBeanDefinitionsOf(SmartLifecycle.class);
                removeBeanDefinitionsOf(ApplicationListener.class);
            }

            private void removeBeanDefinitionsOf(Class<?> type) {
                Stream.of(getBeanNamesForType(type)).forEach(this::removeBeanDefinition);
            }
        };
        context.setEnvironment(environment(yaml));
        context.register(PropertySourcesPlaceholderConfigurer.class, RaftifyAutoConfiguration.class, Monitoring.class);
        context.refresh();
        return context;
    }

    @EnableConfigurationProperties(MonitoringProperties.class)
    static class Monitoring {}

    private ConfigurableEnvironment environment(String yaml) {
        ConfigurableEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().addFirst(new SystemEnvironmentPropertySource("systemEnvironment", variables));
        try {
            new YamlPropertySourceLoader()
                    .load("application.yml", new ByteArrayResource(yaml.getBytes(StandardCharsets.UTF_8)))
                    .forEach(environment.getPropertySources()::addLast);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
        ConfigurationPropertySources.attach(environment);
        return environment;
    }
}
