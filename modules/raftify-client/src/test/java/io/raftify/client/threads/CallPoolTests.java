package io.raftify.client.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@NullMarked
@Tag("slow")
class CallPoolTests {

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final Executor pool = new CallPool("test-");

    @Test
    void anIdleWorkerEndsAndIsReplaced() throws Exception {
        Thread worker = worker();

        await().atMost(PATIENCE).until(() -> !worker.isAlive());

        assertThat(worker()).isNotSameAs(worker);
    }

    @Test
    void aWorkerKeepsNoClassLoaderOfAClosedApplication() throws Exception {
        WeakReference<ClassLoader> loader = runApplication();

        await().atMost(PATIENCE).until(() -> {
            System.gc();
            return loader.refersTo(null);
        });
    }

    private Thread worker() throws Exception {
        return CompletableFuture.supplyAsync(Thread::currentThread, pool).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    private WeakReference<ClassLoader> runApplication() throws Exception {
        ApplicationLoader loader = new ApplicationLoader();
        Runnable application = loader.define(Application.class)
                .asSubclass(Runnable.class)
                .getConstructor(Executor.class)
                .newInstance(pool);
        FutureTask<Boolean> run = new FutureTask<>(application, true);
        Thread main = new Thread(run);
        main.setContextClassLoader(loader);
        main.start();
        run.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        return new WeakReference<>(loader);
    }

    /** Makes the pool start its first worker, and removes none of its thread locals. */
    public record Application(Executor pool) implements Runnable {

        private static final ThreadLocal<Object> OF_CALLER = new InheritableThreadLocal<>();
        private static final ThreadLocal<Object> OF_STAGE = new ThreadLocal<>();

        @Override
        public void run() {
            OF_CALLER.set(this);
            CompletableFuture.runAsync(() -> OF_STAGE.set(this), pool).join();
        }
    }

    private static final class ApplicationLoader extends ClassLoader {

        Class<?> define(Class<?> original) throws IOException {
            String file = "/" + original.getName().replace('.', '/') + ".class";
            try (InputStream content = Objects.requireNonNull(original.getResourceAsStream(file))) {
                byte[] bytes = content.readAllBytes();
                return defineClass(original.getName(), bytes, 0, bytes.length);
            }
        }
    }
}
