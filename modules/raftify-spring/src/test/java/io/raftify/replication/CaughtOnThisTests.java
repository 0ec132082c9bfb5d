package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.checking;
import static io.raftify.replication.ReplicationTestSupport.findings;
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

/** A call on {@code this} passes no proxy, so only the startup check can report that half of the inner command would stay. */
@NullMarked
@Tag("extended")
class CaughtOnThisTests {

    private final Path directory;

    CaughtOnThisTests(@TempDir Path directory) {
        this.directory = directory;
    }

    private ApplicationContextRunner bank(String code) throws IOException {
        String source = """
                static class Closed extends RuntimeException {}
                record Attempt(java.util.function.Supplier<String> body) {
                    String orElse(String other) { try { return body.get(); } catch (RuntimeException failed) { return other; } }
                }
                public static class Bank {
                    @ReplicatedState long cents;
                    @ReplicatedState boolean closed;
                    @ReplicatedCommand("pay") public String pay() { cents--; if (closed) throw new Closed(); return "paid"; }
                    @ReplicatedCommand("future") public Future<String> future() { cents--; return closed ? Future.failedFuture(new Closed()) : Future.completedFuture("paid"); }
                    @ReplicatedCommand("throwing") public Future<String> throwing() { cents--; if (closed) throw new Closed(); return Future.completedFuture("paid"); }
                    @ReplicatedCommand("mono") public Mono<String> mono() { return Mono.fromCallable(() -> { cents--; if (closed) throw new Closed(); return "paid"; }); }
                    @ReplicatedCommand("all") public void all() { %s }
                }
                """.formatted(code)
                .replaceAll("\\bFuture\\b", "java.util.concurrent.CompletableFuture")
                .replaceAll("\\bMono\\b", "reactor.core.publisher.Mono");
        return new CompiledApp(directory, source).context("Bank");
    }

    private String findingsOf(String code, CapturedOutput output) throws IOException {
        checking(DeterminismCheck.WARN, bank(code))
                .run(context -> assertThat(context).hasNotFailed());
        return output.getAll();
    }

    @ParameterizedTest
    @ExtendWith(OutputCaptureExtension.class)
    @ValueSource(
            strings = {
                "future();",
                "if (future().isCompletedExceptionally()) closed = false;",
                "mono().onErrorReturn(\"skipped\").block();",
                "Mono.fromCallable(this::pay).onErrorReturn(\"skipped\").block();",
                "List<Runnable> steps = new ArrayList<>(); steps.add(() -> pay()); for (Runnable step : steps) try { step.run(); } catch (Closed skipped) {}",
                "for (Runnable step : new Runnable[] {this::pay}) try { step.run(); } catch (Closed skipped) {}",
                "new Attempt(() -> pay()).orElse(\"skipped\");"
            })
    void aFailureThatTheOuterCommandSurvivesIsAFinding(String code, CapturedOutput output) throws IOException {
        assertThat(findingsOf(code, output)).contains("inside Bank.all()", "[ATOMIC]");
    }

    @ParameterizedTest
    @ExtendWith(OutputCaptureExtension.class)
    @ValueSource(
            strings = {
                "throwing();",
                "future().join();",
                "Mono.fromCallable(this::pay).block();",
                "List<Runnable> steps = List.of(this::pay); for (Runnable step : steps) step.run();"
            })
    void aFailureThatLeavesTheOuterCommandIsNoFinding(String code, CapturedOutput output) throws IOException {
        assertThat(findingsOf(code, output)).doesNotContain("[ATOMIC]");
    }

    private String findingsOfInner(String code) throws IOException {
        return findings(
                new CompiledApp(directory, """
                static class Unknown extends RuntimeException {}
                public static class Shop {
                    @ReplicatedState final List<String> booked = new ArrayList<>();
                    private String known(String item) { if (item.isEmpty()) throw new Unknown(); return item; }
                    @ReplicatedCommand("order") public void order(List<String> items) { %s }
                    @ReplicatedCommand("try") public void tryOrder(List<String> items) { try { order(items); } catch (Unknown skipped) {} }
                }
                """.formatted(code).replace("Collectors.", "java.util.stream.Collectors."))
                        .context("Shop"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "new java.util.concurrent.LinkedBlockingQueue<>(items).drainTo(booked); known(items.get(0));",
                "items.stream().map(this::known).collect(Collectors.toCollection(() -> booked));",
                "items.stream().collect(Collectors.toCollection(() -> booked)); known(items.get(0));",
                "for (String item : com.google.common.collect.Lists.transform(items, this::known)) booked.add(item);",
                "for (Iterator<String> all = items.stream().map(this::known).iterator(); all.hasNext(); ) booked.add(all.next());",
                "reactor.core.publisher.Flux.fromIterable(items).map(this::known).doOnNext(booked::add).blockLast();",
                "class Scope implements AutoCloseable { public void close() { booked.clear(); } } try (Scope scope = new Scope()) { known(items.get(0)); }"
            })
    void aWriteThatALibraryOrALocalClassHidesIsAFinding(String code) throws IOException {
        assertThat(findingsOfInner(code)).contains("[ATOMIC]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "booked.addAll(items.stream().map(this::known).collect(Collectors.toCollection(() -> new ArrayList<>())));",
                "booked.addAll(items.stream().map(this::known).collect(Collectors.toCollection(TreeSet::new)));",
                "items.forEach(this::known); for (String item : com.google.common.collect.Lists.transform(items, String::trim)) booked.add(item);"
            })
    void anInnerCommandThatChecksFirstStarts(String code) throws IOException {
        assertThat(findingsOfInner(code)).isEmpty();
    }

    @Test
    void theCheckedExceptionOfAConstructorCounts() throws IOException {
        CompiledApp app = new CompiledApp(directory, """
                public static class Links {
                    @ReplicatedState int credits;
                    @ReplicatedCommand("add") public void add(String link) throws java.net.URISyntaxException { credits--; new java.net.URI(link); }
                    @ReplicatedCommand("try") public void tryAdd(String link) { try { add(link); } catch (java.net.URISyntaxException skipped) {} }
                }
                """);

        assertThat(findings(app.context("Links"))).contains("passes no proxy");
    }
}
