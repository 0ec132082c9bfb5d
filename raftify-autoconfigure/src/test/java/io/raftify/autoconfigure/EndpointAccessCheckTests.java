package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.member.FreePorts;
import io.raftify.node.RaftNode;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.actuate.autoconfigure.endpoint.EndpointAutoConfiguration;
import org.springframework.boot.actuate.autoconfigure.endpoint.web.WebEndpointAutoConfiguration;
import org.springframework.boot.actuate.endpoint.web.WebEndpointsSupplier;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@Tag("extended")
@NullMarked
@ExtendWith(OutputCaptureExtension.class)
class EndpointAccessCheckTests {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    *      | endpoints.access.default=read-only                                         | raftbackup
                    *      | endpoints.access.default=unrestricted                                      | raft raftbackup raftkeys
                    *      | endpoints.enabled-by-default=true                                          | raft raftbackup raftkeys
                    *      | endpoints.access.default=unrestricted endpoints.access.max-permitted=read-only | raftbackup
                    *      | endpoints.access.default=unrestricted endpoint.raft.access=unrestricted    | raftbackup raftkeys
                    *      | endpoints.access.default=read-only endpoint.raftbackup.access=read-only    | ''
                    *      | endpoints.access.default=read-only endpoint.raftbackup.access=none         | ''
                    *      | endpoints.access.default=read-only server.port=-1                          | ''
                    *      | endpoints.access.default=none                                              | ''
                    *      | endpoint.health.show-details=always                                        | ''
                    health | endpoints.access.default=unrestricted                                      | ''
                    """)
    void warnsOfEachEndpointThatOnlyAGlobalSettingOpens(
            String exposure, String settings, String expected, CapturedOutput output) {
        new WebApplicationContextRunner()
                .withInitializer(
                        context -> context.getEnvironment().setConversionService(new ApplicationConversionService()))
                .withConfiguration(AutoConfigurations.of(
                        EndpointAutoConfiguration.class,
                        WebEndpointAutoConfiguration.class,
                        RaftifyAutoConfiguration.class,
                        RaftifyEndpointAutoConfiguration.class))
                .withPropertyValues(
                        "raftify.node-id=n1",
                        "raftify.storage.type=memory",
                        "raftify.cluster.peers.n1=127.0.0.1:" + FreePorts.one(),
                        "management.endpoints.web.exposure.include=" + exposure)
                .withPropertyValues(
                        settings.replaceAll("(^| )", "$1management.").split(" ", -1))
                .run(context -> {
                    String warning = context.getBean(RaftNode.class).warnings().getOrDefault("endpointOpen", "");

                    assertThat(endpointsIn(warning)).isEqualTo(expected);
                    assertThat(endpointsIn(output.getAll())).isEqualTo(expected);
                    if (!expected.isEmpty()) {
                        assertThat(warning)
                                .contains("because management." + settings.substring(0, settings.indexOf('=')));
                    }
                });
    }

    @Test
    void beanThatCannotBeCreatedSkipsTheCheckWithAWarning(CapturedOutput output) {
        Supplier<WebEndpointsSupplier> broken = () -> {
            throw new IllegalStateException("The database is not reachable yet.");
        };
        new WebApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        EndpointAutoConfiguration.class,
                        RaftifyAutoConfiguration.class,
                        RaftifyEndpointAutoConfiguration.class))
                .withBean(WebEndpointsSupplier.class, broken, bean -> bean.setLazyInit(true))
                .withPropertyValues(
                        "raftify.node-id=n1",
                        "raftify.storage.type=memory",
                        "raftify.cluster.peers.n1=127.0.0.1:" + FreePorts.one())
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    assertThat(context.getBean(RaftNode.class).warnings().get("checkSkipped"))
                            .contains("access to the endpoints");
                    assertThat(output.getAll()).contains("The database is not reachable yet.");
                });
    }

    private static String endpointsIn(String text) {
        return Pattern.compile("The endpoint '(\\w+)' lets")
                .matcher(text)
                .results()
                .map(each -> each.group(1))
                .collect(Collectors.joining(" "));
    }
}
