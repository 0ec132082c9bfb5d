package io.raftify.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stacks of different sizes overflow at different places. */
class EndlessRecursionTest {

    @TempDir
    Path directory;

    private final AtomicInteger calls = new AtomicInteger();

    @Test
    void a_caller_who_proposes_until_its_stack_is_full_holds_nobody_up() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, directory).startAll()) {
            TestCluster.Member leader = cluster.leader();
            for (int kilobytes = 200; kilobytes < 240; kilobytes++) {
                FutureTask<Void> caller = new FutureTask<>(() -> proposeForEver(leader), null);
                new Thread(null, caller, "caller", kilobytes << 10).start();
                assertThatThrownBy(() -> caller.get(1, TimeUnit.MINUTES))
                        .hasRootCauseInstanceOf(StackOverflowError.class);

                leader.writeOnce("after " + kilobytes);
            }
            assertThat(calls).hasValueGreaterThan(40);
        }
    }

    private void proposeForEver(TestCluster.Member leader) {
        leader.propose("call " + calls.incrementAndGet());
        proposeForEver(leader);
    }
}
