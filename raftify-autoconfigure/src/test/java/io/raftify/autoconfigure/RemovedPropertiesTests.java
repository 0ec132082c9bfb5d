package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.client.RemovedProperty;
import io.raftify.clientmode.RaftifyClientAutoConfiguration;
import io.raftify.member.FreePorts;
import io.raftify.node.InvalidSettingException;
import io.raftify.node.RaftNode;
import io.raftify.replication.ReplicationConfiguration;
import io.raftify.replication.ReplicationSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** A removed property fails the start with its step, unless its value only repeats today's behavior. */
@NullMarked
@Tag("extended")
@ExtendWith(OutputCaptureExtension.class)
class RemovedPropertiesTests {

    private static final String NO_MEMBER = "--raftify.enabled=false";

    @TempDir
    Path directory;

    @ImportAutoConfiguration({RaftifyAutoConfiguration.class, RaftifyClientAutoConfiguration.class})
    static class Application {}

    @ParameterizedTest
    @CsvSource({
        "raftify.compatibility, preview-3, COMPATIBILITY",
        "raftify.compatibility, ' Preview_4 ', COMPATIBILITY",
        "RAFTIFY_COMPATIBILITY, preview4, COMPATIBILITY",
        "raftify.deployment.standby, false, STANDBY",
        "raftify.deployment.standby, off, STANDBY",
        "raftify.deployment.standby, ' no ', STANDBY",
        "raftify.deployment.standby, 0, STANDBY",
        "raftify.deployment.standby, ${NOT_SET}, STANDBY",
        "RAFTIFY_DEPLOYMENT_STANDBY, FALSE, STANDBY",
        "raftify.proposal.give-up-after, 2m, GIVE_UP_AFTER",
        "raftify.proposal.giveUpAfter, 10s, GIVE_UP_AFTER",
        "raftify.proposal.give_up_after, PT30S, GIVE_UP_AFTER",
        "RAFTIFY_PROPOSAL_GIVEUPAFTER, 2m, GIVE_UP_AFTER",
        "RAFTIFY_PROPOSAL_GIVE_UP_AFTER, 2m, GIVE_UP_AFTER",
        "raftify.proposal.atomic, false, ATOMIC",
        "RAFTIFY_PROPOSAL_ATOMIC, off, ATOMIC",
        "raftify.determinism.check, fail, CHECK_FAIL",
        "RAFTIFY_DETERMINISM_CHECK, FAIL, CHECK_FAIL"
    })
    void failsWithAndWithoutSpringBoot(String name, String value, RemovedProperty removed, CapturedOutput output) {
        assertRefused(() -> boot(environment(name, value), NO_MEMBER), removed, value.strip());
        assertRefused(() -> plainSpring(environment(name, value)), removed, value.strip());

        assertThat(output).doesNotContain("unknown and ignored");
    }

    @ParameterizedTest
    @CsvSource({
        "raftify.compatibility, preview-5",
        "raftify.compatibility, ''",
        "RAFTIFY_COMPATIBILITY, ' PREVIEW_5 '",
        "raftify.deployment.standby, true",
        "raftify.deployment.standby, ${NOT_SET:yes}",
        "RAFTIFY_DEPLOYMENT_STANDBY, ON",
        "raftify.proposal.give-up-after, 0",
        "raftify.proposal.give-up-after, PT0S",
        "RAFTIFY_PROPOSAL_GIVEUPAFTER, 0s"
    })
    void valueOfTodaysBehaviorIsAnUnknownProperty(String name, String value, CapturedOutput output) {
        plainSpring(environment(name, value)).close();

        if (name.startsWith("RAFTIFY_")) {
            boot(environment(name, value), NO_MEMBER).close();
            assertThat(output).contains("unknown and ignored");
        } else {
            assertThatThrownBy(() -> boot(environment(name, value), NO_MEMBER))
                    .hasStackTraceContaining("only repeats the default behavior");
        }
    }

    @Test
    void onlyTheValueWithTheHighestPrecedenceCounts() {
        assertThatThrownBy(() -> boot(
                        environment("RAFTIFY_PROPOSAL_GIVEUPAFTER", "2m"),
                        NO_MEMBER,
                        "--raftify.proposal.give-up-after=0"))
                .hasStackTraceContaining("only repeats the default behavior");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void memberFailsBeforeItWritesData(boolean lazy, CapturedOutput output) {
        assertRefused(
                () -> member(environment("RAFTIFY_DEPLOYMENT_STANDBY", "false"), lazy),
                RemovedProperty.STANDBY,
                "false");

        assertThat(directory).isEmptyDirectory();
        assertThat(output.getAll())
                .containsSubsequence(
                        "Description:", "raftify.deployment.standby=false", "Action:", RemovedProperty.STANDBY.step());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void clientFails(boolean lazy) {
        assertRefused(
                () -> boot(
                        environment("RAFTIFY_COMPATIBILITY", "preview-4"),
                        "--raftify.client.members=127.0.0.1:" + FreePorts.one(),
                        "--spring.main.lazy-initialization=" + lazy),
                RemovedProperty.COMPATIBILITY,
                "preview-4");
    }

    @Test
    void variablesOfKubernetesAndOfOtherProgramsDoNotFailTheStart(CapturedOutput output) {
        StandardEnvironment environment = variables(Map.of(
                "RAFTIFY_FORMAT", "json",
                "RAFTIFY_PORT", "tcp://127.0.0.1:8080",
                "RAFTIFY_CLIENT_PORT", "tcp://127.0.0.1:9090",
                "RAFTIFY_BACKUP_SERVICE_HOST", "127.0.0.1"));

        try (ConfigurableApplicationContext context = member(environment, false)) {
            assertThat(context.getBean(RaftNode.class).status().nodeId()).isEqualTo("n1");
        }

        assertThat(output.getAll()).containsOnlyOnce("unknown and ignored").contains("'raftify.format'");
    }

    private static void assertRefused(Runnable start, RemovedProperty removed, String value) {
        assertThatThrownBy(start::run)
                .rootCause()
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContainingAll(removed.property() + "=" + value, removed.step());
    }

    /** A name in upper case is an environment variable. */
    private static StandardEnvironment environment(String name, String value) {
        if (name.startsWith("RAFTIFY")) {
            return variables(Map.of(name, value));
        }
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().addLast(new MapPropertySource("application", Map.of(name, value)));
        return environment;
    }

    private static StandardEnvironment variables(Map<String, Object> variables) {
        String source = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().replace(source, new SystemEnvironmentPropertySource(source, variables));
        return environment;
    }

    private ConfigurableApplicationContext member(StandardEnvironment environment, boolean lazy) {
        return boot(
                environment,
                "--raftify.node-id=n1",
                "--raftify.cluster.peers.n1=127.0.0.1:" + FreePorts.one(),
                "--raftify.data-dir=" + directory,
                "--spring.main.lazy-initialization=" + lazy);
    }

    private static ConfigurableApplicationContext boot(StandardEnvironment environment, String... arguments) {
        return new SpringApplicationBuilder(Application.class)
                .environment(environment)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .run(arguments);
    }

    private static ConfigurableApplicationContext plainSpring(StandardEnvironment environment) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.setEnvironment(environment);
        context.register(ReplicationConfiguration.class);
        context.registerBean(
                ReplicationSettings.class,
                () -> new ReplicationSettings("n1", Duration.ofSeconds(5), Duration.ofSeconds(5)));
        context.refresh();
        return context;
    }
}
