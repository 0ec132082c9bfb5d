package io.raftify.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.test.util.ReflectionTestUtils;

/** The fields of a proxy are null or zero, so the start refuses code that uses them, unless it may never run. */
@NullMarked
@Tag("extended")
class ProxyFieldsTests {

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    private static final String SHOP =
            """
            public static class Prices {
                @ReplicatedState long last;
                final Helper helper = new Helper(this);
                @ReplicatedCommand("set") public void set(long price) { last = price; new Runnable() { public void run() { last++; } }.run(); }
                @ReplicatedQuery public long last() { return own() + helper.read() - read(this); }
                private long own() { return last; }
                final long sealed() { return last; }
            }
            static class Helper { final Prices prices; Helper(Prices prices) { this.prices = prices; } long read() { return prices.last; } }
            static long read(Prices prices) { return prices.last; }
            public static class Shop {
                @ReplicatedState long total;
                @Autowired Prices prices;
                @Autowired List<Prices> all;
                @Autowired org.springframework.beans.factory.ObjectProvider<Prices> provider;
                @ReplicatedCommand("buy") public long buy() { total += prices.last() + new Prices().last; /* command */ return total; }
                @ReplicatedQuery public long total() { /* query */ return total; }
            }
            public static class Page {
                final Prices prices;
                Page(Prices prices) { this.prices = prices; /* constructor */ }
                @org.springframework.context.event.EventListener void on(String event) { show(); }
                long show() { /* page */ return prices.last(); }
            }
            """.replace("@Autowired", "@org.springframework.beans.factory.annotation.Autowired");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "command|total += prices.last;",
                "command|prices.last = 1;",
                "command|total += read(prices);",
                "command|total += prices.sealed();",
                "command|total += prices.own();",
                "command|total += provider.getObject().last;",
                "command|for (Prices each : all) total += each.last;",
                "command|Prices local = prices; total += Optional.of(1).map(one -> local.last).get();",
                "query|if (prices.last > 0) return 0;",
                "page|if (prices.last > 0) return 0;",
                "page|if (prices.sealed() > 0) return 0;",
                "constructor|long first = prices.last;"
            })
    void anAccessThroughTheProxyIsRefusedAtEveryLevel(String edit) throws IOException {
        String[] parts = edit.split("\\|", 2);
        CompiledApp app = new CompiledApp(directory, SHOP.replace("/* " + parts[0] + " */", parts[1]));

        assertThat(ReplicationTestSupport.failure(
                        ReplicationTestSupport.checking(DeterminismCheck.OFF, app.context("Prices", "Shop", "Page"))))
                .contains("Spring injects a proxy", "App.java:", "Prices.last", "@ReplicatedQuery");
    }

    @ParameterizedTest
    @ValueSource(strings = {"prices.last", "prices.own()"})
    @ExtendWith(OutputCaptureExtension.class)
    void anAccessThatMayNeverRunIsAWarningAtEveryLevel(String code, CapturedOutput output) throws IOException {
        CompiledApp app = new CompiledApp(directory, """
                public static class Prices {
                    @ReplicatedState long last;
                    @ReplicatedCommand("set") public void set(long price) { last = own() + price; }
                    private long own() { return last; }
                }
                public static class Page {
                    final Prices prices;
                    Page(Prices prices) { this.prices = prices; }
                    long unused() { return %s; }
                }
                """.formatted(code));

        ReplicationTestSupport.checking(DeterminismCheck.STRICT, app.context("Prices", "Page"))
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output.getAll()).contains("Spring injects a proxy", "App.java:", "Prices.last", "@ReplicatedQuery");
    }

    @Test
    void theBeanItselfAndItsHelpersUseItsFields() throws IOException {
        CompiledApp app = new CompiledApp(directory, SHOP);

        app.run(app.context("Prices", "Shop", "Page"), "Shop", shop -> {
            ReflectionTestUtils.invokeMethod(shop.context().getBean(app.type("Prices")), "set", 199L);

            assertThat(shop.call("buy")).isEqualTo(200L);
        });
    }
}
