package io.raftify.replication;

import static io.raftify.replication.CheckedApp.assertRefused;
import static io.raftify.replication.CheckedApp.assertStarts;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** A command may count for a gauge, wherever the counter is kept, as long as no command or query depends on the count. */
@NullMarked
@Tag("extended")
class GaugeCounterTests {

    private final Path directory;

    GaugeCounterTests(@TempDir Path directory) {
        this.directory = directory;
    }

    private ApplicationContextRunner shop(String command, String members) throws IOException {
        return new CheckedApp(directory, """
                public static class Totals { final AtomicLong sold = new AtomicLong(); }
                public static class Metrics {
                    private final AtomicLong sold = new AtomicLong();
                    final LongAdder bytes = new LongAdder();
                    final Totals totals = new Totals();
                    final Map<String, LongAdder> byType = new java.util.concurrent.ConcurrentHashMap<>();
                    int plain;
                    public void sold() { sold.incrementAndGet(); }
                    public long next() { return sold.incrementAndGet(); }
                    public AtomicLong getSold() { return sold; }
                    public void count(String type) { byType.computeIfAbsent(type, _ -> new LongAdder()).increment(); }
                    public long gauge() { return sold.get() + bytes.sum() + byType.size() + plain; }
                }
                public static class Shop {
                    @Autowired Metrics metrics;
                    final AtomicInteger open = new AtomicInteger();
                    @ReplicatedState long total;
                    @ReplicatedCommand("sell") public void sell(String type) { total++; %s }
                    %s
                }
                """.formatted(command, members)).context("Metrics", "Shop");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "metrics.sold(); metrics.bytes.add(2); metrics.totals.sold.incrementAndGet();",
                "metrics.getSold().incrementAndGet(); metrics.next();",
                "open.incrementAndGet(); open.decrementAndGet(); open.getAndDecrement();",
                "metrics.count(type);"
            })
    void aCounterThatOnlyAGaugeReadsStarts(String command) throws IOException {
        assertStarts(shop(command, ""));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "metrics.plain++;",
                "total = metrics.next();",
                "metrics.sold(); total = metrics.getSold().get();",
                "if (open.decrementAndGet() == 0) total++;",
                "metrics.count(type); total = metrics.byType.size();",
                "metrics.byType.computeIfAbsent(type, _ -> { total++; return new LongAdder(); }).increment();"
            })
    void aCounterThatACommandDependsOnFailsTheStart(String command) throws IOException {
        assertRefused(shop(command, ""), "[UNREPLICATED]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "long read() { return metrics.gauge(); }",
                "AtomicLong read() { return metrics.getSold(); }",
                "Totals read() { return metrics.totals; }"
            })
    void aCounterThatAQueryReadsFailsTheStart(String query) throws IOException {
        assertRefused(
                shop("metrics.sold(); metrics.totals.sold.incrementAndGet();", "@ReplicatedQuery public " + query),
                "[UNREPLICATED]");
    }
}
