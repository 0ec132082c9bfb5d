package io.raftify.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** A random value or a time that only reaches a logger is no finding, so no query on a follower waits because of it. */
@NullMarked
@Tag("extended")
@ExtendWith(OutputCaptureExtension.class)
class LoggedValuesTests {

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    @Test
    void valuesThatAreOnlyLoggedAreHarmless(CapturedOutput output) throws IOException {
        new CompiledApp(directory, """
                static class Ids { String next() { return UUID.randomUUID().toString(); } }
                public static class Orders {
                    static final org.slf4j.Logger log = org.slf4j.LoggerFactory.getLogger(Orders.class);
                    @ReplicatedState int count;
                    @ReplicatedCommand("plain") public int plain() { log.info("call {}", UUID.randomUUID()); return ++count; }
                    @ReplicatedCommand("text") public void text() {
                        String id = UUID.randomUUID().toString().substring(0, 8);
                        log.debug("begin " + id);
                        count++;
                        log.debug("end {} {} {}", id, count, String.format(Locale.ROOT, "%s", id));
                    }
                    @ReplicatedCommand("helpers") public void helpers() { trace(count, newId() + new Ids().next()); }
                    @ReplicatedCommand("context") public void context() {
                        org.slf4j.MDC.put("call", UUID.randomUUID().toString());
                    }
                    @ReplicatedCommand("fluent") public void fluent() { log.atInfo().addKeyValue("id", Math.random()).log("call"); }
                    @ReplicatedCommand("timed") public void timed() {
                        long start = System.nanoTime();
                        count++;
                        log.info("took {}", java.time.Duration.ofNanos(System.nanoTime() - start).toMillis() / 1000.0);
                    }
                    private static String newId() { return UUID.randomUUID().toString(); }
                    private void trace(long count, String id) { log.info("{} {}", count, id); }
                }
                """).run("Orders", member -> {
            assertThat(member.context()
                            .getBean(ReplicatedBeans.class)
                            .parts()
                            .discovery
                            .distrustedCommands())
                    .isEmpty();
            assertThat(output).doesNotContain("Replicated bean");
        });
    }

    @Test
    void valuesThatCanReachAnythingElseAreFindings() throws IOException {
        new CompiledApp(directory, """
                static class Log { final List<String> lines = new ArrayList<>(); void info(String line) { lines.add(line); } }
                public static class Orders {
                    static final org.slf4j.Logger log = org.slf4j.LoggerFactory.getLogger(Orders.class);
                    @ReplicatedState String last = "";
                    @ReplicatedState int count;
                    @ReplicatedState Log audit = new Log();
                    @ReplicatedState String[] slots = new String[1];
                    @ReplicatedState final List<String> all = new ArrayList<>();
                    @ReplicatedCommand("stored") public void stored() { UUID id = UUID.randomUUID(); log.info("{}", id); last = "" + id; }
                    @ReplicatedCommand("returned") public UUID returned() { UUID id = UUID.randomUUID(); log.info("{}", id); return id; }
                    @ReplicatedCommand("branch") public void branch() { if (Math.random() < 0.5) { count++; } }
                    @ReplicatedCommand("own-log") public void ownLog() { audit.info(UUID.randomUUID().toString()); }
                    @ReplicatedCommand("thrown") public void thrown() { throw new IllegalStateException("" + UUID.randomUUID()); }
                    @ReplicatedCommand("array") public void array() { slots[0] = UUID.randomUUID().toString(); }
                    @ReplicatedCommand("new-array") public void newArray() { slots = new String[] {UUID.randomUUID().toString()}; }
                    @ReplicatedCommand("alias") public void alias() {
                        String[] made = new String[1];
                        slots = made;
                        made[0] = UUID.randomUUID().toString();
                    }
                    @ReplicatedCommand("loop") public void loop() { int n = (int) Math.random(); n++; count = n; }
                    @ReplicatedCommand("shuffle") public void shuffle() { Collections.shuffle(all); }
                    @ReplicatedCommand("supplier") public void supplier() { last = Optional.<UUID>empty().orElseGet(UUID::randomUUID).toString(); }
                    @ReplicatedCommand("lambda") public void lambda() { last = Optional.<String>empty().orElseGet(() -> "" + UUID.randomUUID()); }
                    @ReplicatedCommand("captured") public void captured() { UUID id = UUID.randomUUID(); all.replaceAll(each -> each + id); }
                    @ReplicatedCommand("shared") public void shared() { log.info(newId()); }
                    @ReplicatedCommand("shared-too") public void sharedToo() { last = newId(); }
                    @ReplicatedCommand("context") public void context() {
                        org.slf4j.MDC.put("call", UUID.randomUUID().toString());
                        last = org.slf4j.MDC.get("call");
                    }
                    @ReplicatedCommand("callback") public void callback() { UUID.randomUUID().toString().transform(all::add); }
                    @ReplicatedCommand("bytes") public void bytes() { new Random().nextBytes(bytes); }
                    @ReplicatedCommand("divisor") public void divisor() { log.info("{}", count / (int) Math.random()); }
                    @ReplicatedCommand("sink") public void sink() { emit(new Printer()); emit(line -> last = line); }
                    private void emit(Sink sink) { sink.put(UUID.randomUUID().toString()); }
                    interface Sink { void put(String line); }
                    static class Printer implements Sink { public void put(String line) { log.info(line); } }
                    @ReplicatedState byte[] bytes = new byte[4];
                    private static String newId() { return UUID.randomUUID().toString(); }
                }
                """).run("Orders", member -> {
            ReplicationParts parts =
                    member.context().getBean(ReplicatedBeans.class).parts();
            assertThat(parts.discovery.distrustedCommands())
                    .hasSize(20)
                    .containsOnlyKeys(parts.catalog.commands().stream()
                            .map(ReplicatedMethod::command)
                            .toList());
        });
    }
}
