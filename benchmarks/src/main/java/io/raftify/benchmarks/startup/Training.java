package io.raftify.benchmarks.startup;

import io.raftify.benchmarks.harness.HostProcess;
import io.raftify.benchmarks.harness.Settings;
import io.raftify.benchmarks.shop.app.Show;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The two kinds of training run. Each returns the AOT cache that it has written. */
final class Training {

    private Training() {}

    /** The run of docs/startup.md, which creates the beans and exits. */
    static Path untilRefresh(Settings settings) throws Exception {
        Path cache = settings.work().resolve("refresh.aot");
        HostProcess process = new HostProcess(
                HostProcess.starterClassPath(null),
                recording(settings, cache)
                        .withJvmOption("-Dspring.context.exit=onRefresh")
                        .jvmOptions(),
                List.of(
                        Show.class.getName(),
                        "--raftify.standalone=true",
                        "--raftify.data-dir=" + settings.work().resolve("refresh")),
                settings.work().resolve("refresh.log"));
        return awaitCache(process, cache);
    }

    /** Three members serve calls. The cache comes from one that has served as a follower and as the leader. */
    static Path serving(Settings settings) throws Exception {
        Path cache = settings.work().resolve("serving.aot");
        try (NewCluster cluster = new NewCluster("training", recording(settings, cache))) {
            cluster.start();
            cluster.sell(settings.time());
            HostProcess recorder = cluster.promoteFollower();
            cluster.sell(settings.time());
            // Only a JVM that exits writes the cache. The other two are killed.
            recorder.run(host -> new Thread(() -> System.exit(0)).start());
            return awaitCache(recorder, cache);
        }
    }

    private static Settings recording(Settings settings, Path cache) {
        return settings.withJvmOption("-XX:AOTCacheOutput=" + cache);
    }

    private static Path awaitCache(HostProcess recorder, Path cache) throws IOException, InterruptedException {
        if (!recorder.process().waitFor(10, TimeUnit.MINUTES) || !Files.exists(cache)) {
            throw new IOException("The training run has not written " + cache + ". See the logs beside it.");
        }
        return cache;
    }
}
