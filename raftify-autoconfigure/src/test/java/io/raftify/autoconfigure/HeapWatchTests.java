package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.actuate.RaftHealthIndicator;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.RaftNode;
import io.raftify.replication.StoredMap;
import java.io.IOException;
import java.lang.ref.Reference;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

@NullMarked
@ExtendWith(OutputCaptureExtension.class)
class HeapWatchTests {

    private static final long MB = 1 << 20;

    @Tag("extended")
    @Test
    void warnsInLogAndHealthOnlyWhileALargeStateFillsHalfTheHeap(@TempDir Path directory, CapturedOutput output)
            throws Exception {
        try (Members members = new Members(1, directory, RepairedMemberTests.App.class).start()) {
            HeapWatch watch = members.bean("n1", HeapWatch.class);
            watch.close();
            RaftHealthIndicator indicator = members.bean("n1", RaftHealthIndicator.class);
            members.bean("n1", RepairedMemberTests.Notes.class).add("x".repeat(900_000));
            members.bean("n1", RaftNode.class).snapshot().get();

            checkRepeatedly(watch, 300, 400);
            assertThat(indicator.health().getDetails()).doesNotContainKey("heapWarning");

            checkRepeatedly(watch, 21, 40);
            assertThat(String.valueOf(indicator.health().getDetails().get("heapWarning")))
                    .contains("21 of 40 MB");
            assertThat(indicator.health().getStatus()).isEqualTo(Status.UP);
            assertThat(output).containsOnlyOnce("21 of 40 MB");

            checkRepeatedly(watch, 10, 40);
            assertThat(indicator.health().getDetails()).doesNotContainKey("heapWarning");
        }
    }

    @Tag("slow")
    @Test
    void storedMapOnDiskIsNotStateThatFillsTheHeap(@TempDir Path directory) throws Exception {
        try (Members members = new Members(1, directory, App.class).start()) {
            HeapWatch watch = members.bean("n1", HeapWatch.class);
            watch.close();
            members.bean("n1", Pages.class).write(1_000);
            members.bean("n1", RaftNode.class).snapshot().get();

            checkRepeatedly(watch, 21, 40);
            assertThat(watch.warning()).isNull();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(Pages.class)
    static class App {}

    static class Pages {

        @ReplicatedState
        private final StoredMap<Integer, String> pages = StoredMap.create();

        @ReplicatedCommand("pages.write")
        public void write(int count) {
            for (int page = 0; page < count; page++) {
                pages.put(page, "x".repeat(1_000));
            }
        }
    }

    @Test
    void measuresWhatSurvivesACollection() {
        byte[] live = new byte[32 << 20];
        try {
            System.gc();
            assertThat(HeapWatch.usedAfterCollection())
                    .isBetween(32 * MB, Runtime.getRuntime().maxMemory());
        } finally {
            Reference.reachabilityFence(live);
        }
    }

    private static void checkRepeatedly(HeapWatch watch, long usedMb, long maxMb) throws IOException {
        for (int i = 0; i < 5; i++) {
            watch.check(usedMb * MB, maxMb * MB);
        }
    }
}
