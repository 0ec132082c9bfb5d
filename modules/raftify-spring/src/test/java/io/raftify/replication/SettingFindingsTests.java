package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.findings;
import static io.raftify.replication.ReplicationTestSupport.warning;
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
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** A command may read a setting that counts as a part of the build. */
@NullMarked
@Tag("extended")
class SettingFindingsTests {

    private final Path directory;

    SettingFindingsTests(@TempDir Path directory) {
        this.directory = directory;
    }

    private ApplicationContextRunner shop(String code) throws IOException {
        String source = """
                @#boot.context.properties.ConfigurationProperties("shop")
                public static class Fees { long fee; long getFee() { return fee; } }
                record Copy(long fee) {}
                public static class Wiring {
                    @#context.annotation.Bean Copy copy(Fees fees) { return new Copy(fees.getFee()); }
                    @#context.annotation.Bean java.util.function.LongSupplier captured(@#beans.factory.annotation.Value("1") long fee) { return () -> fee; }
                }
                public static class Shop {
                    @ReplicatedState long total;
                    @#beans.factory.annotation.Value("1") long injected;
                    @#beans.factory.annotation.Autowired Fees fees;
                    @#beans.factory.annotation.Autowired Copy copy;
                    @#beans.factory.annotation.Autowired java.util.function.LongSupplier captured;
                    @#beans.factory.annotation.Autowired #core.env.Environment environment;
                    long lookUp(String name) { return Long.getLong(name, 0); }
                    @ReplicatedCommand("buy") public void buy(String item) { total = %s; }
                }
                """.formatted(code);
        return new CompiledApp(directory, source.replace("#", "org.springframework."))
                .context("Fees", "Wiring", "Shop");
    }

    @ParameterizedTest
    @ExtendWith(OutputCaptureExtension.class)
    @ValueSource(
            strings = {
                "fees.getFee()",
                "injected",
                "copy.fee()",
                "captured.getAsLong()",
                "environment.getProperty(\"fee\", Long.class, 0L)",
                "lookUp(\"fee\")"
            })
    void aSettingThatTheBuildIncludesIsNoFinding(String code, CapturedOutput output) throws IOException {
        ApplicationContextRunner shop = shop(code);

        assertThat(findings(shop)).isEmpty();
        assertThat(warning(shop)).isEmpty();
        assertThat(output.getAll()).doesNotContain("[ENVIRONMENT]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"lookUp(\"fee.\" + item)", "lookUp(\"fee\") + lookUp(item)", "System.getenv().size()"})
    void aSettingThatTheBuildMissesFailsAStrictStart(String code) throws IOException {
        assertThat(findings(shop(code))).contains("reads a property");
    }

    @Test
    void aSettingInTheConstructorOfAValueFailsAStrictStart() throws IOException {
        CompiledApp app = new CompiledApp(directory, """
                record Price(long cents) { Price { cents = Math.min(cents, Long.getLong("limit", 9)); } }
                public static class Shop { @ReplicatedState Price price; @ReplicatedCommand("set") public void set() { price = new Price(1); } }
                """);

        assertThat(findings(app.context("Shop"))).contains("reads a property");
    }
}
