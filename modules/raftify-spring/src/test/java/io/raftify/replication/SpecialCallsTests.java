package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.checking;
import static io.raftify.replication.ReplicationTestSupport.failure;
import static io.raftify.replication.ReplicationTestSupport.findings;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** The wording and the order of the findings for calls that wait, hand work on, or send to an instance's own connections. */
@NullMarked
@Tag("extended")
class SpecialCallsTests {

    private static final String STOPS_ALL = "stops all members";
    private static final String FINISH_OR_THROW = "An effect must finish its work or throw";

    /** Every other kind of finding in it would precede {@code THREADS}. */
    private static final String WORKSHOP = """
            @org.springframework.scheduling.annotation.EnableAsync(proxyTargetClass = true)
            public static class Asynchronous {}
            public static class Helper {
                @org.springframework.scheduling.annotation.Async public void help() { new java.io.File("" + Math.random()).delete(); }
            }
            public static class Workshop {
                @ReplicatedState long total;
                long unreplicated;
                java.util.concurrent.LinkedBlockingDeque<String> queue;
                java.util.concurrent.ExecutorService executor;
                java.util.concurrent.CountDownLatch latch;
                java.util.concurrent.Semaphore permits;
                java.util.concurrent.CompletableFuture<Long> future;
                org.springframework.messaging.simp.SimpMessagingTemplate browsers;
                org.springframework.messaging.simp.SimpMessageSendingOperations operations;
                org.springframework.messaging.simp.stomp.StompSession otherServer;
                io.grpc.stub.StreamObserver<String> stream;
                @org.springframework.beans.factory.annotation.Autowired Helper helper;
                private void work() {
                    try { Thread.sleep(1); } catch (InterruptedException stopped) { return; }
                    unreplicated = System.nanoTime() + new Random().nextInt() + new java.io.File("job").length();
                }
                private void consume() {
                    try { queue.take(); } catch (InterruptedException stopped) { return; }
                }
                @ReplicatedCommand("run") public void run() throws Exception {
                    /* code */
                }
            }
            """;

    private final Path directory;

    SpecialCallsTests(@TempDir Path directory) {
        this.directory = directory;
    }

    private ApplicationContextRunner workshop(String code) throws IOException {
        return new CompiledApp(directory, WORKSHOP.replace("/* code */", code))
                .context("Asynchronous", "Helper", "Workshop");
    }

    /** The first line of each cause that fails the start. */
    private List<String> causes(DeterminismCheck level, String code) throws IOException {
        return failure(checking(level, workshop(code)))
                .lines()
                .filter(line -> line.startsWith("  - "))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "queue.take();",
                "queue.takeFirst();",
                "latch.await();",
                "permits.acquire(2);",
                "total = future.join();",
                "wait();",
                "consume();"
            })
    void waitWithoutALimitStopsAllMembersAndComesFirst(String wait) throws IOException {
        assertThat(causes(DeterminismCheck.STRICT, "work();\n" + wait))
                .hasSizeGreaterThan(4)
                .first()
                .asString()
                .contains(STOPS_ALL, "StateWatch.until")
                .endsWith("[THREADS]");
    }

    @Test
    void waitWithALimitKeepsItsPlace() throws IOException {
        List<String> causes =
                causes(DeterminismCheck.STRICT, "work();\nlatch.await(1, java.util.concurrent.TimeUnit.SECONDS);");

        assertThat(causes).noneMatch(cause -> cause.contains(STOPS_ALL));
        assertThat(causes).last().asString().contains(FINISH_OR_THROW).endsWith("[THREADS]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "executor.execute(this::work);",
                "executor.submit(() -> { consume(); work(); });",
                "new Thread(this::work).start();",
                "java.util.concurrent.CompletableFuture.runAsync(this::work);"
            })
    void callThatHandsWorkOnComesBeforeTheFindingsInThatWork(String handOff) throws IOException {
        assertThat(causes(DeterminismCheck.STRICT, handOff))
                .hasSizeGreaterThan(4)
                .first()
                .asString()
                .contains("run() uses other threads", "so fix this first", FINISH_OR_THROW)
                .endsWith("[THREADS]");
    }

    @Test
    void asyncMethodComesBeforeTheFindingsInIt() throws IOException {
        assertThat(causes(DeterminismCheck.STRICT, "helper.help();"))
                .hasSize(3)
                .first()
                .asString()
                .contains("which is @Async", FINISH_OR_THROW)
                .endsWith("[ADVICE]");
    }

    @Test
    void waitInTheCommandItselfComesBeforeWorkThatIsHandedOn() throws IOException {
        assertThat(findings(workshop("executor.execute(this::work);\nqueue.take();")))
                .containsSubsequence(STOPS_ALL, "so fix this first", "[UNREPLICATED]");
    }

    @Test
    void queueThatFeedsAWorkerGetsTheRuleForEffects() throws IOException {
        assertThat(findings(workshop("queue.add(\"job\");"))).contains("feeds a queue", FINISH_OR_THROW);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "browsers.convertAndSend(\"/topic/total\", \"changed\");",
                "operations.convertAndSendToUser(\"ann\", \"/queue/total\", \"changed\");"
            })
    void sendToOwnConnectionsGetsEventsAndFailsOnlyAStrictStart(String send) throws IOException {
        assertThat(causes(DeterminismCheck.STRICT, send))
                .singleElement()
                .asString()
                .contains("CommandContext.publish(event)", "Resync", "only the leader's connections")
                .doesNotContain("To write or send")
                .endsWith("[IO]");
        assertThat(failure(checking(DeterminismCheck.WARN, workshop(send)))).isEmpty();
    }

    @Test
    void grpcStreamGetsEventsTooButAnotherServerGetsAnEffect() throws IOException {
        assertThat(causes(DeterminismCheck.STRICT, "stream.onNext(\"changed\");"))
                .singleElement()
                .asString()
                .contains("CommandContext.publish(event)");
        assertThat(causes(DeterminismCheck.STRICT, "otherServer.send(\"/topic/total\", \"changed\");"))
                .singleElement()
                .asString()
                .contains("To write or send, schedule a @LeaderEffect.", FINISH_OR_THROW);
    }

    @Test
    void remedyForAWaitCanBeFollowed() throws IOException {
        CompiledApp app = new CompiledApp(directory, """
                public static class Jobs {
                    @ReplicatedState final java.util.concurrent.BlockingQueue<String> jobs = new java.util.concurrent.LinkedBlockingQueue<>();
                    @ReplicatedCommand("add") public boolean add(String job) { return jobs.offer(job); }
                    @ReplicatedCommand("next") public String next() { return jobs.poll(); }
                    @ReplicatedQuery public int size() { return jobs.size(); }
                }
                public static class Worker implements java.util.concurrent.Callable<String> {
                    @org.springframework.beans.factory.annotation.Autowired Jobs jobs;
                    @org.springframework.beans.factory.annotation.Autowired StateWatch watch;
                    public String call() throws Exception {
                        String none = jobs.next();
                        var waiting = watch.until(jobs::size, size -> size > 0, java.time.Duration.ofMinutes(1));
                        jobs.add("first");
                        waiting.get();
                        return none + ", " + jobs.next();
                    }
                }
                """);

        checking(DeterminismCheck.STRICT, app.context("Jobs", "Worker"))
                .run(context ->
                        assertThat(context.getBean(Callable.class).call()).isEqualTo("null, first"));
    }
}
