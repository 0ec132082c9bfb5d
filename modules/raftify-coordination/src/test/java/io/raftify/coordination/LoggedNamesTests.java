package io.raftify.coordination;

import static io.raftify.coordination.TestApplication.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.member.FreePorts;
import java.security.Principal;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Lock names often come from requests, and must not start lines in the log, directly or through an exception. */
@ExtendWith(OutputCaptureExtension.class)
class LoggedNamesTests {

    private static final String NAME = "größe\r\n\u001b\u0085\u2028\u2029next";
    private static final String PRINTED = "größe??????next";

    private static final class Operator implements SecurityContext {

        @Override
        public Principal getPrincipal() {
            return () -> "first\nsecond";
        }

        @Override
        public boolean isUserInRole(String role) {
            return true;
        }
    }

    @Test
    void messagesShowNamesWithoutControlCharacters(CapturedOutput output) {
        new ApplicationContextRunner()
                .withUserConfiguration(TestApplication.class)
                .withPropertyValues(
                        "raftify.node-id=n1",
                        "raftify.storage.type=memory",
                        "raftify.proposal.timeout=30s",
                        "raftify.cluster.peers.n1=127.0.0.1:" + FreePorts.one(),
                        "raftify.coordination.lock-registry.enabled=true",
                        "management.endpoints.web.exposure.include=raftlocks")
                .run(context -> {
                    RaftLocks locks = context.getBean(RaftLocks.class);
                    Lease lease = locks.acquire(NAME, MINUTE, MINUTE).orElseThrow();
                    assertThat(locks.acquire(PRINTED, MINUTE, Duration.ZERO)).isPresent();
                    assertThat(context.getBean(RaftLocksEndpoint.class)
                                    .act(new Operator(), "release", NAME, Long.toString(lease.token()))
                                    .getStatus())
                            .isEqualTo(200);
                    lease.close();

                    // The encoding of the console is unknown, so these leave out the start of the name.
                    assertThat(output.getAll())
                            .contains("Operator first?second released lock")
                            .containsPattern("released lock '.*e\\?{6}next'")
                            .containsPattern("Lock '.*e\\?{6}next' .* was lost");
                    assertThat(lease.toString()).contains(PRINTED);
                    assertThatThrownBy(() -> locks.acquire(NAME, Duration.ZERO, MINUTE))
                            .hasMessageContaining(PRINTED);
                    FencedLock lock = context.getBean(RaftLockRegistry.class).obtain(NAME);
                    assertThat(lock.toString()).contains(PRINTED);
                    assertThatThrownBy(lock::unlock).hasMessageContaining(PRINTED);
                    context.close();
                    assertThatThrownBy(() -> locks.acquire(NAME, MINUTE, MINUTE))
                            .hasMessageContaining(PRINTED);
                });
    }
}
