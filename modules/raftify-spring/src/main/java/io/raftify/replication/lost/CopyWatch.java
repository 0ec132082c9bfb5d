package io.raftify.replication.lost;

import io.raftify.internal.DaemonThreads;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.isolation.PartsReader;
import io.raftify.replication.kotlin.SuspendFunctions;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.support.Compatibility;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.Environment;
import org.springframework.util.function.SingletonSupplier;

/** Reports the lost changes of one application context. If it is disabled, it has no thread and sees no copy. Internal and thread-safe. */
public final class CopyWatch implements AutoCloseable {

    /** The property that enables the watch. Standalone mode and the test kit give it a default of true. */
    public static final String ENABLED = WatchSettings.ENABLED;

    private static final long CHECK_INTERVAL_MILLIS = 500;

    /** The copies of all watches in this JVM, because a cluster test can read from one member and save through another. */
    private static final Set<WatchedCopies> RUNNING = new CopyOnWriteArraySet<>();

    private final WatchSettings settings;
    private final boolean enabled;
    private final WatchedCopies copies;
    private final List<CopySource> sources = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService checker = DaemonThreads.executor("raftify-lost-changes", 1);

    /** @param reader is called at the first copy, when the beans are known */
    public CopyWatch(Environment environment, Supplier<PartsReader> reader) {
        this.settings = WatchSettings.of(environment);
        // Preview 3 returns the live objects, which commands change.
        this.enabled = settings.enabled() && !Compatibility.of(environment).isPreview3();
        this.copies = new WatchedCopies(SingletonSupplier.of(reader), System::nanoTime);
    }

    public boolean isEnabled() {
        return enabled;
    }

    /** Registers a method that returns mutable copies. Returns null if they are not watched. */
    public @Nullable CopySource register(ReplicatedBean bean, Method method, boolean asynchronous) {
        if (!enabled || ReplicatedBean.isLibrary(bean.type())) {
            return null;
        }
        String name = bean.type().getSimpleName() + "." + method.getName();
        CopySource source = new CopySource(bean.name(), name, asynchronous, settings.ignored(), copies);
        sources.add(source);
        startChecks();
        return source;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The checks end with the executor.
    private synchronized void startChecks() {
        if (!checker.isShutdown() && RUNNING.add(copies)) {
            checker.scheduleWithFixedDelay(
                    () -> Attempts.run(copies::reportSettled),
                    CHECK_INTERVAL_MILLIS,
                    CHECK_INTERVAL_MILLIS,
                    TimeUnit.MILLISECONDS);
        }
    }

    /** Notes that the arguments go to a command. If the command fails, its caller learns that from the exception. */
    public void sent(ReplicatedMethod command, @Nullable Object[] arguments) {
        if (!enabled) {
            return;
        }
        List<@Nullable Object> values = new ArrayList<>();
        for (int i = 0; i < SuspendFunctions.parameterCount(command.method()); i++) {
            if (i != command.contextParameter()) {
                values.add(arguments[i]);
            }
        }
        RUNNING.forEach(each -> each.sent(command.beanName(), values));
    }

    /** Whether a lost change is to fail a test of the test kit. */
    public boolean failsTests() {
        return settings.failTests();
    }

    /** Reports the unsaved changes now. Returns a message for each place that has lost a change since the previous call. */
    public List<String> endTest() {
        copies.reportFinished();
        return sources.stream()
                .flatMap(source -> source.endTest().stream())
                .sorted()
                .toList();
    }

    @Override
    public synchronized void close() {
        checker.shutdown();
        RUNNING.remove(copies);
        copies.reportAllAndClear();
    }
}
