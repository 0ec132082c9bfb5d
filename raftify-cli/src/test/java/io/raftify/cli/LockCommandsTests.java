package io.raftify.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.coordination.Lease;
import io.raftify.coordination.RaftLocks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;

@Tag("slow")
class LockCommandsTests {

    private static final String NAME = "orders/7 & <b>ü+%";
    private static final String OPERATOR = "--user=operator:secret";
    private static final Duration TTL = Duration.ofHours(1);

    @TempDir
    Path directory;

    /** Lets anonymous requests through, so that only the endpoint itself can reject them. */
    @Configuration(proxyBeanMethods = false)
    static class OpenSecurity {

        @Bean
        SecurityFilterChain open(HttpSecurity http) {
            return http.httpBasic(Customizer.withDefaults())
                    .csrf(csrf -> csrf.disable())
                    .build();
        }
    }

    @Test
    void authenticatedOperatorReleasesExactlyTheListedHolder() throws Exception {
        try (WebMember member = start(
                "n1",
                List.of(OpenSecurity.class),
                "--spring.autoconfigure.exclude=",
                "--spring.security.user.name=operator",
                "--spring.security.user.password=secret",
                "--raftify.service.allow-anonymous=true",
                "--management.endpoint.raftlocks.access=unrestricted")) {
            Lease lease = acquire(member, NAME);
            acquire(member, "other");
            assertThat(member.succeeds("locks").out()).contains("******", "n1").doesNotContain(NAME, "other");
            assertThat(member.run("locks", "--prefix", "o").err()).contains("authenticated caller");
            assertThat(member.succeeds("locks", "--prefix", NAME, OPERATOR).out())
                    .contains(NAME, "n1", Long.toString(lease.token()))
                    .doesNotContain("other");
            assertThat(member.run("unlock", NAME, lease.token()).err()).contains("authenticated caller");
            assertThat(lease.valid()).isTrue();

            member.succeeds("unlock", NAME, lease.token(), OPERATOR);
            assertThat(lease.valid()).isFalse();
            Lease next = acquire(member, NAME);
            assertThat(member.run("unlock", NAME, lease.token(), OPERATOR).exitCode())
                    .isEqualTo(Failure.REFUSED);
            assertThat(next.valid()).isTrue();
            assertThat(member.run(
                                    "call",
                                    "--query",
                                    "raftifyLocks.holders",
                                    "--service=http://" + member.service(),
                                    OPERATOR)
                            .exitCode())
                    .isEqualTo(Failure.REFUSED);
        }
    }

    @Test
    void tokensKeepGrowingWhenABackupIsRestoredTwice() throws Exception {
        Path backup = directory.resolve("backup.zip");
        List<Long> tokens = new ArrayList<>();
        try (WebMember member = start("original", List.of())) {
            Lease saved = acquire(member, "saved");
            assertThat(member.run("unlock", "saved", saved.token()).err())
                    .contains("raftlocks.access=unrestricted", "management.server.port");
            member.succeeds("backup", backup);
            tokens.add(acquire(member, NAME).token());
        }
        for (String copy : List.of("first", "second")) {
            assertThat(DataDirectories.run("restore", backup, directory.resolve(copy))
                            .exitCode())
                    .isZero();
            try (WebMember member = start(copy, List.of())) {
                member.succeeds("recover", "--keep", "n1");
                tokens.add(acquire(member, NAME).token());
                assertThat(member.succeeds("locks").out()).contains("saved");
            }
        }
        assertThat(tokens).isSorted().doesNotHaveDuplicates();
    }

    private WebMember start(String dataDir, List<Class<?>> sources, String... more) {
        List<String> arguments = new ArrayList<>(List.of(more));
        arguments.add("--raftify.coordination.enabled=true");
        arguments.add("--management.endpoints.web.exposure.include=raft,raftbackup,raftlocks");
        return WebMember.start(directory.resolve(dataDir), sources, arguments.toArray(String[]::new));
    }

    private static Lease acquire(WebMember member, String name) throws InterruptedException {
        return member.context()
                .getBean(RaftLocks.class)
                .acquire(name, TTL, Duration.ZERO)
                .orElseThrow();
    }
}
