package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftify.actuate.RaftMetrics;
import io.raftify.autoconfigure.ClockAndMetersTests.App;
import io.raftify.autoconfigure.ClockAndMetersTests.Payments;
import io.raftify.node.RaftNode;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
@Tag("slow")
class ClosedMemberTests {

    private final List<MeterRegistry> registries = new ArrayList<>();
    private final List<WeakReference<Object>> parts = new ArrayList<>();

    @Test
    void closedMembersAreGarbageEvenIfTheirRegistriesAreNot(@TempDir Path directory) {
        runCluster(directory);

        await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> {
                    System.gc();
                    assertThat(parts).allMatch(part -> part.refersTo(null));
                });
        assertThat(registries)
                .allSatisfy(registry ->
                        assertThat(registry.find("raftify.proposals").timers()).isNotEmpty());
    }

    private void runCluster(Path directory) {
        try (Members members = new Members(2, directory, App.class).start()) {
            for (String name : List.of("n1", "n2")) {
                members.bean(name, Payments.class).pay(name);
                MeterRegistry registry = members.bean(name, MeterRegistry.class);
                assertThat(registry.get(RaftMetrics.TERM).gauge().value()).isPositive();
                registries.add(registry);
                parts.add(new WeakReference<>(members.bean(name, RaftNode.class)));
                parts.add(new WeakReference<>(members.bean(name, Payments.class)));
            }
        }
    }
}
