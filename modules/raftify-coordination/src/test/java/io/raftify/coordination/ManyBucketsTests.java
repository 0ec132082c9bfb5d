package io.raftify.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.member.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

@Tag("slow")
class ManyBucketsTests {

    @Test
    void moreThan100000CustomersHaveADailyQuota(@TempDir Path data) {
        ApplicationContextRunner member = new ApplicationContextRunner()
                .withUserConfiguration(TestApplication.class)
                .withPropertyValues(
                        "raftify.node-id=n1",
                        "raftify.data-dir=" + data,
                        "raftify.cluster.peers.n1=127.0.0.1:" + FreePorts.one(),
                        "raftify.proposal.timeout=60s",
                        "raftify.read.timeout=60s",
                        "raftify.coordination.bucket4j.enabled=true");
        member.run(context -> {
            RaftProxyManager buckets = context.getBean(RaftProxyManager.class);
            List<Callable<Boolean>> customers = IntStream.rangeClosed(0, ValueSpace.MAX_ENTRIES)
                    .<Callable<Boolean>>mapToObj(customer -> () -> Examples.allow(buckets, "customer-" + customer))
                    .toList();
            ExecutorService threads = Executors.newFixedThreadPool(64);
            try {
                for (Future<Boolean> allowed : threads.invokeAll(customers)) {
                    assertThat(allowed.get()).isTrue();
                }
            } finally {
                threads.shutdownNow();
            }
        });
        assertThat(data.resolve("tables")).isNotEmptyDirectory();
        member.run(restarted -> {
            RaftProxyManager buckets = restarted.getBean(RaftProxyManager.class);
            for (String customer : List.of("customer-0", "customer-100000")) {
                assertThat(IntStream.range(0, 100).filter(call -> Examples.allow(buckets, customer)))
                        .hasSize(99);
            }
        });
    }
}
