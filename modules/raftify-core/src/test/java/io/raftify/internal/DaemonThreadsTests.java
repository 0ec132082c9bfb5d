package io.raftify.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DaemonThreadsTests {

    private static final InheritableThreadLocal<String> USER = new InheritableThreadLocal<>();
    private static final Path ROOT = Path.of("../..");
    private static final Pattern OWN_THREAD =
            Pattern.compile("new Thread\\(|Thread::new|extends Thread\\b|new \\w*ThreadFactory\\(|new Timer\\(");
    private static final Pattern POOL = Pattern.compile("Executors\\.new|new \\w*PoolExecutor\\(|new ForkJoinPool\\(");

    private final ClassLoader application = new ClassLoader() {};
    private final ClassLoader request = new ClassLoader() {};

    private record Seen(@Nullable String user, @Nullable ClassLoader loader, boolean daemon) {

        static Seen here() {
            Thread thread = Thread.currentThread();
            return new Seen(USER.get(), thread.getContextClassLoader(), thread.isDaemon());
        }
    }

    @Test
    void aThreadTakesNothingFromItsCaller() throws Exception {
        DaemonThreads threads = asCaller(application, () -> DaemonThreads.named("test"));

        assertThat(seenBy(threads)).isEqualTo(new Seen(null, DaemonThreads.class.getClassLoader(), true));
        assertThat(seenBy(Thread::new)).isEqualTo(new Seen("ann", request, false));
    }

    @Test
    void applicationCodeHasTheLoaderOfTheStartup() throws Exception {
        DaemonThreads threads =
                asCaller(application, () -> DaemonThreads.named("test").forApplicationCode());

        assertThat(seenBy(threads)).isEqualTo(new Seen(null, application, true));
    }

    @Test
    void aSharedThreadHasTheLoaderOfATaskOnlyWhileItRuns() throws Exception {
        FutureTask<Seen> during = new FutureTask<>(Seen::here);
        Runnable task = asCaller(application, () -> DaemonThreads.withCurrentLoader(during));

        Seen after = asCaller(request, () -> {
            task.run();
            return Seen.here();
        });

        assertThat(during.get().loader()).isSameAs(application);
        assertThat(after.loader()).isSameAs(request);
    }

    @Test
    void numberedThreadsCountFromTheFirstNumber() {
        DaemonThreads threads = DaemonThreads.numbered("test-", 1).forApplicationCode();

        assertThat(List.of(threads.newThread(() -> {}), threads.newThread(() -> {})))
                .extracting(Thread::getName)
                .containsExactly("test-1", "test-2");
    }

    @Test
    void shippedClassesUseTheFactory() throws IOException {
        List<String> others = new ArrayList<>();
        for (Path source : shippedSources()) {
            String code = Files.readString(source);
            boolean hasFactory = code.contains("DaemonThreads") || code.contains("MemberThreads");
            if (OWN_THREAD.matcher(code).find() || (POOL.matcher(code).find() && !hasFactory)) {
                others.add(String.valueOf(source.getFileName()).replace(".java", ""));
            }
        }

        assertThat(others)
                .as("Classes that create threads themselves. Use DaemonThreads")
                .containsExactlyInAnyOrder(
                        "DaemonThreads",
                        // These need subclasses of Thread, which the factory adopts.
                        "EffectThread",
                        "TransportThreads",
                        // The engine and raftify-client do not depend on raftify-core.
                        "DisruptorBuilder",
                        "CallPool",
                        "Members",
                        // Starts applications on behalf of a test, and so must pass the test's context on.
                        "InParallel");
    }

    private static List<Path> shippedSources() throws IOException {
        List<Path> sources = new ArrayList<>();
        try (Stream<Path> top = Files.list(ROOT);
                Stream<Path> nested = Files.list(ROOT.resolve("modules"))) {
            for (Path module : Stream.concat(top, nested).toList()) {
                Path main = module.resolve("src/main/java");
                if (String.valueOf(module.getFileName()).startsWith("raftify-") && Files.isDirectory(main)) {
                    try (Stream<Path> files = Files.walk(main)) {
                        files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
                    }
                }
            }
        }
        return sources;
    }

    private Seen seenBy(ThreadFactory threads) throws Exception {
        FutureTask<Seen> seen = new FutureTask<>(Seen::here);
        asCaller(request, () -> threads.newThread(seen)).start();
        return seen.get(1, TimeUnit.MINUTES);
    }

    private static <T> T asCaller(ClassLoader loader, Callable<T> action) throws Exception {
        FutureTask<T> result = new FutureTask<>(() -> {
            USER.set("ann");
            return action.call();
        });
        Thread caller = new Thread(result);
        caller.setDaemon(false);
        caller.setContextClassLoader(loader);
        caller.start();
        return result.get(1, TimeUnit.MINUTES);
    }
}
