package io.raftify.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An injected bean is part of the build only if commands can use it. Members have the same classes, and differ in one bean. */
@NullMarked
@Tag("extended")
class BuildOfCommandsTests {

    private static final String SHOP = """
        public interface Mailer { int send(); }
        public static class Smtp implements Mailer { public int send() { return 1; } }
        public static class Console implements Mailer { public int send() { return 2; } }
        public static class Services {
            final Mailer mailer;
            Services(Mailer mailer) { this.mailer = mailer; }
            int price() { return 3; }
            int mail() { return mailer.send(); }
        }
        public static class Rule implements java.util.function.IntUnaryOperator {
            final Mailer mailer;
            Rule(Mailer mailer) { this.mailer = mailer; }
            public int applyAsInt(int value) { return mailer.send(); }
        }
        public static class Shop {
            @org.springframework.beans.factory.annotation.Autowired Mailer mailer;
            @org.springframework.beans.factory.annotation.Autowired Services services;
            @org.springframework.beans.factory.annotation.Autowired Rule rule;
            @ReplicatedState int total;
            @ReplicatedCommand("buy") public void buy(CommandContext context) throws Exception { total += services.price(); /* more */ }
            @LeaderEffect("mail") public void mail(String to) { mailer.send(); services.mail(); }
            @ReplicatedQuery public int preview() { return total + mailer.send(); }
        }
        """;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    @Test
    void aBeanThatOnlyEffectsAndQueriesUseMakesNoOtherBuild() throws IOException {
        CompiledApp app = new CompiledApp(directory, SHOP);

        assertThat(buildWith(app, "Smtp")).isEqualTo(buildWith(app, "Console"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "total += mailer.send();",
                "total += services.mail();",
                "total += java.util.stream.IntStream.of(1).map(rule).sum();",
                "total += (int) Services.class.getDeclaredMethod(\"mail\").invoke(services);"
            })
    void aBeanThatACommandCanUseMakesAnotherBuild(String use) throws IOException {
        CompiledApp app = new CompiledApp(directory, SHOP.replace("/* more */", use));

        assertThat(buildWith(app, "Smtp")).isNotEqualTo(buildWith(app, "Console"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Services own; public void afterPropertiesSet() { own = new Services(mailer); } int use() { return own.mail(); }",
                "static Mailer own; public void afterPropertiesSet() { own = mailer; } int use() { return own.send(); }",
                "Comparator<String> own; public void afterPropertiesSet() { Mailer given = mailer;"
                        + " own = Comparator.comparingInt(any -> given.send()); } int use() { return own.compare(null, null); }"
            })
    void aBeanThatWasPassedOnAtStartupMakesAnotherBuild(String members) throws IOException {
        CompiledApp app = new CompiledApp(
                directory,
                SHOP.replace("/* more */", "total += use();")
                        .replace(
                                "class Shop {",
                                "class Shop implements org.springframework.beans.factory.InitializingBean {"
                                        + members));

        assertThat(buildWith(app, "Smtp")).isNotEqualTo(buildWith(app, "Console"));
    }

    private static long buildWith(CompiledApp app, String mailer) {
        AtomicLong build = new AtomicLong();
        app.run(
                app.context(mailer, "Services", "Rule", "Shop"),
                "Shop",
                member -> build.set(member.context()
                        .getBean(ReplicatedBeans.class)
                        .parts()
                        .buildCode()
                        .identity(1, "")));
        return build.get();
    }
}
