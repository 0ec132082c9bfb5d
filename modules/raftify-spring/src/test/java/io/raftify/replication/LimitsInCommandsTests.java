package io.raftify.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowingConsumer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** A command waits for a concurrency limit only if it can share an object with a request there. */
@NullMarked
@Tag("extended")
@ExtendWith(OutputCaptureExtension.class)
class LimitsInCommandsTests {

    private static final String SHOP =
            """
            record Line(String item, BigDecimal amount) {}
            record Cart(List<Line> lines) { Cart { lines = List.copyOf(lines); } }
            record Draft(StringBuilder text) {}
            record ByItem(String item) {}
            static class Zones {
                static final List<String> ALL = List.of("north");
                static final List<String> SEEN = new ArrayList<>(ALL);
            }
            @org.springframework.context.annotation.Lazy
            public static class Formats {
                final java.text.Format day = new java.text.DecimalFormat("0");
                public java.text.Format day() { return day; }
            }
            static class Totals {
                final AtomicLong cents = new AtomicLong();
                void add() { cents.addAndGet(5); }
                long drain() { return cents.getAndSet(0); }
            }
            interface Rates { int rate(); void sell(); }
            public static class RateService implements Rates {
                @Autowired org.springframework.beans.factory.ObjectProvider<Till> till;
                public int rate() { return till.getObject().rate(); }
                public void sell() { till.getObject().sell(); }
            }
            @org.springframework.resilience.annotation.ConcurrencyLimit(1)
            public static class Pricing implements Runnable {
                static final java.util.regex.Pattern CODE = java.util.regex.Pattern.compile("a+");
                static final Line FREE = new Line("bag", BigDecimal.ZERO);
                final List<String> zones = List.of("north");
                final List<StringBuilder> buffers = List.of(new StringBuilder());
                final AtomicLong calls = new AtomicLong();
                final Totals totals = new Totals();
                @Autowired Rates rates;
                public long drain() { return totals.drain(); }
                @org.springframework.resilience.annotation.ConcurrencyLimit(1)
                public long callsUnderAnotherLimit() { return calls.get(); }
                public void run() { rates.sell(); }
                public int price(%s given) { %s; return rates.rate(); }
            }
            public static class Till {
                @ReplicatedState final StoredMap<Long, Line> sold = StoredMap.create();
                final StoredIndex<ByItem, Long, Line> byItem = sold.index(ByItem.class);
                final StringBuilder shared = new StringBuilder();
                final AtomicLong sales = new AtomicLong();
                @Autowired Pricing pricing;
                @Autowired org.springframework.beans.factory.ObjectProvider<Formats> formats;
                @ReplicatedCommand("sell") public int sell() { return pricing.price(%s); }
                @ReplicatedQuery public int rate() { return byItem == null ? 0 : 3; }
            }
            """.replace("@Autowired", "@org.springframework.beans.factory.annotation.Autowired");

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Cart         | given.lines()                                     | new Cart(List.of(new Line(shared.toString(), null)))
            List<String> | given.add("a")                                    | new ArrayList<>()
            int          | CODE.matcher(FREE.item() + zones.get(0)).find()   | 1
            int          | Zones.ALL.get(0)                                  | 1
            int          | calls.incrementAndGet()                           | 1
            """)
    void aLimitThatGuardsNothingIsSkipped(String type, String body, String argument, CapturedOutput output)
            throws IOException {
        run(SHOP.formatted(type, body, argument), member -> {
            assertThat(output).containsPattern("@ConcurrencyLimit on Pricing.price\\S+ is skipped");

            Runnable requestThatHoldsTheLimit = member.context().getBean(Runnable.class);
            assertThat(CompletableFuture.runAsync(requestThatHoldsTheLimit)).succeedsWithin(Duration.ofSeconds(30));
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Draft    | given.text().append(1)                      | new Draft(shared)
            Runnable | given.run()                                 | () -> shared.append(1)
            Runnable | given.run()                                 | () -> new java.io.File("a").exists()
            Runnable | given.run()                                 | () -> sales.incrementAndGet()
            Object   | ((java.text.Format) given).format(1)        | formats.getObject().day()
            int      | calls.incrementAndGet(); totals.add()       | 1
            int      | Zones.SEEN.get(0)                           | 1
            int      | buffers.get(0).append(1)                    | 1
            int      | if (calls.incrementAndGet() > 1) return 0   | 1
            """)
    void aLimitThatMayGuardAnObjectIsKeptWithAWarning(String type, String body, String argument, CapturedOutput output)
            throws IOException {
        run(
                SHOP.formatted(type, body, argument),
                member -> assertThat(output).contains("can block all commands").doesNotContain("is skipped"));
    }

    private void run(String source, ThrowingConsumer<CompiledApp.Running> test) throws IOException {
        CompiledApp app = new CompiledApp(directory, source);
        app.run(
                app.context("Till", "Pricing", "RateService", "Formats")
                        .withUserConfiguration(NestedAdviceTests.Resilient.class),
                "Till",
                test);
    }
}
