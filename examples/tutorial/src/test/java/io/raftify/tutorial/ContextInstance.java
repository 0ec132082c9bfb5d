package io.raftify.tutorial;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.cards.CardsApplication;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;

/** An instance in the test's JVM, which starts much faster than a process but cannot be killed. */
record ContextInstance(CompletableFuture<ConfigurableApplicationContext> context, URLClassLoader loader)
        implements Instance {

    static {
        // Instances start concurrently, and each would reconfigure Logback.
        System.setProperty(LoggingSystem.SYSTEM_PROPERTY, LoggingSystem.NONE);
    }

    static Instance start(Path dataDir, Path classes, List<String> arguments) throws IOException {
        // The parent hides the service, so that each instance loads its own build.
        ClassLoader libraries = new FilteredClassLoader(
                name -> name.replace('/', '.').startsWith(CardsApplication.class.getPackageName()));
        URLClassLoader loader = new URLClassLoader(new URL[] {classes.toUri().toURL()}, libraries);
        List<String> all = new ArrayList<>(arguments);
        all.add("--raftify.data-dir=" + dataDir);
        return new ContextInstance(
                CompletableFuture.supplyAsync(() -> run(loader, all), task -> new Thread(task).start()), loader);
    }

    private static ConfigurableApplicationContext run(ClassLoader loader, List<String> arguments) {
        Thread.currentThread().setContextClassLoader(loader);
        SpringApplication application =
                new SpringApplication(ClassUtils.resolveClassName(CardsApplication.class.getName(), loader));
        application.setRegisterShutdownHook(false);
        return application.run(arguments.toArray(String[]::new));
    }

    @Override
    public void assertAlive() {
        if (context.isDone()) {
            assertThat(context.join().isActive()).isTrue();
        }
    }

    @Override
    public void stop() {
        try (loader) {
            context.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join().close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void crash() {
        stop();
    }
}
