package io.raftify.replication;

import static io.raftify.replication.CheckedApp.assertRefused;
import static io.raftify.replication.CheckedApp.assertStarts;
import static io.raftify.replication.ReplicationTestSupport.findings;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** A loop over an {@code ArrayDeque} notices an addition only if the array grows, and members have arrays of different sizes. */
@Tag("extended")
@NullMarked
class DequeLoopTests {

    private static final String FINDING = "changes an ArrayDeque within a loop over it";

    private final Path directory;

    DequeLoopTests(@TempDir Path directory) {
        this.directory = directory;
    }

    /** Has one command for each body, so that one start checks them all. */
    private ApplicationContextRunner desk(String annotation, String... bodies) throws IOException {
        String commands = IntStream.range(0, bodies.length)
                .mapToObj(i -> """
                        %s @ReplicatedCommand("%s") public void %2$s(List<String> given) {
                            %s
                        }
                        """.formatted(annotation, nameOf(i), bodies[i]))
                .collect(Collectors.joining());
        String source = """
                public static class Lane {
                    final Queue<String> waiting = new ArrayDeque<>();
                    Queue<String> waiting() { return waiting; }
                    void join(String job) { waiting.offer(job); }
                }
                public static class Desk {
                    @ReplicatedState final Deque<String> jobs = new ArrayDeque<>();
                    @ReplicatedState final Deque<String> done = new ArrayDeque<>();
                    @ReplicatedState final Deque<String> passed;
                    @ReplicatedState Deque<String> batch = new ArrayDeque<>();
                    @ReplicatedState final Queue<String> linked = new LinkedList<>();
                    @ReplicatedState final Deque<String> concurrent = new java.util.concurrent.ConcurrentLinkedDeque<>();
                    @ReplicatedState final Queue<String> ranked = new PriorityQueue<>();
                    @ReplicatedState Lane left = new Lane();
                    @ReplicatedState Lane right = new Lane();
                    @ReplicatedState final Map<String, Lane> lanes = new TreeMap<>();
                    @ReplicatedState final Map<String, ArrayDeque<String>> topics = new TreeMap<>();
                    @ReplicatedState boolean busy;
                    @Deterministic(value = "it is empty in each loop", ignore = Kind.ORDER)
                    @ReplicatedState final Deque<String> reviewed = new ArrayDeque<>();
                    public Desk() { this(new ArrayDeque<>()); }
                    private Desk(Deque<String> passed) { this.passed = passed; }
                    @ReplicatedCommand("helpers") public void useEachHelper(String job) {
                        retry(job, 1); remember(job); rotate(); dropFirst(); finish(job, true); submitOrDefer(job);
                        submitIfEmpty(job); takeBatch(); reject(job);
                    }
                    private void submit(String job) { jobs.add(job); }
                    private void retry(String job, int times) { if (times > 0) { retry(job, times - 1); submit(job); } }
                    private void remember(String job) { jobs.add(job); if (jobs.size() > 9) { jobs.poll(); } }
                    private void rotate() { String first = jobs.poll(); submit(first); }
                    private void dropFirst() { jobs.poll(); }
                    private void reject(String job) { jobs.add(job); throw new IllegalStateException(job); }
                    private void finish(String job, boolean again) { if (again) { submit(job); } }
                    private void submitOrDefer(String job) { if (busy) { done.add(job); } else { jobs.add(job); } }
                    private boolean submitIfEmpty(String job) { if (!job.isEmpty()) { return false; } jobs.add(job); return true; }
                    private Deque<String> takeBatch() { Deque<String> old = batch; batch = new ArrayDeque<>(); return old; }
                    private static void append(long time, Collection<String> target, String job) { target.add(job + time); }
                    private static void drop(Iterator<String> all) { all.remove(); }
                    private static void copy(Deque<String> from, Deque<String> to) { for (String job : from) { to.add(job); } }
                    private static void repeat(Deque<String> all) { for (String job : all) { all.add(job); } }
                    %s
                }
                """.formatted(commands);
        return new CheckedApp(directory, source).context("Desk");
    }

    private static String nameOf(int command) {
        return "run" + command + "Jobs";
    }

    private void assertEachIsRefused(String... bodies) throws IOException {
        String findings = findings(desk("", bodies));
        assertThat(IntStream.range(0, bodies.length)
                        .filter(i -> !findings.contains(nameOf(i)))
                        .mapToObj(i -> bodies[i]))
                .as("the commands without a finding")
                .isEmpty();
        assertThat(findings).contains(FINDING);
    }

    @Test
    void theFindingNamesTheAdditionAndTheRemedy() throws IOException {
        assertRefused(
                desk("", "for (String job : jobs) { submit(job); }"),
                FINDING + " (Deque.add(Object) at App.java:",
                "Loop over a copy",
                "[ORDER]");
    }

    @Test
    void anAdditionAtEitherEndFailsTheStart() throws IOException {
        assertEachIsRefused(
                "for (String job : jobs) { jobs.add(job); }",
                "for (String job : jobs) { if (job.isEmpty()) { jobs.addFirst(job); } }",
                "for (String job : jobs) { if (job.isEmpty()) { return; } jobs.push(job); }",
                "for (String job : jobs) { jobs.offerLast(job); if (job.isEmpty()) { continue; } done.poll(); }",
                "for (String job : jobs) { jobs.addAll(given); }",
                "for (String job : jobs) { for (String each : given) { jobs.add(each); break; } }",
                "for (String job : jobs) { try { Integer.parseInt(job); } catch (NumberFormatException e) { jobs.add(job); } }",
                "for (String job : jobs.reversed()) { jobs.add(job); }");
    }

    @Test
    void anAdditionWhileAnIteratorIsInUseFailsTheStart() throws IOException {
        assertEachIsRefused(
                "var all = jobs.iterator(); while (all.hasNext()) { jobs.add(all.next()); }",
                "var all = jobs.descendingIterator(); while (true) { if (!all.hasNext()) { break; } jobs.add(all.next()); }",
                "var all = jobs.iterator(); jobs.add(\"last\"); done.add(all.next());",
                "var all = jobs.iterator(); while (all.hasNext()) { jobs.add(all.next()); all.remove(); }",
                "var all = jobs.iterator(); while (all.hasNext()) { if (all.next().isEmpty()) { all.remove(); } else { jobs.add(\"\"); } }");
    }

    @Test
    void aChangeOfTheTailInACallbackOfTheDequeFailsTheStart() throws IOException {
        assertEachIsRefused(
                "jobs.forEach(job -> jobs.add(job));",
                "jobs.forEach(jobs::offer);",
                "jobs.forEach(this::submit);",
                "jobs.forEach(job -> jobs.clear());",
                "jobs.removeIf(job -> job.isEmpty() && jobs.add(\"new\"));");
    }

    @Test
    void anAdditionInACalledMethodFailsTheStart() throws IOException {
        assertEachIsRefused(
                "for (String job : jobs) { retry(job, given.size()); }",
                "for (String job : jobs) { remember(job); }",
                "for (String job : jobs) { append(1L, jobs, job); }",
                "for (String job : jobs) { finish(job, job.isEmpty()); }",
                "for (String job : jobs) { submitIfEmpty(job); }",
                "for (String job : jobs) { given.forEach(jobs::add); }",
                "for (String job : jobs) { given.forEach(each -> submit(job + each)); }",
                "repeat(jobs);");
    }

    @Test
    void anAdditionToAnyArrayDequeOfTheStateFailsTheStart() throws IOException {
        assertEachIsRefused(
                "for (String job : passed) { passed.add(job); }",
                "for (String job : batch) { batch.add(job); }",
                "for (String job : left.waiting()) { left.join(job); }",
                "Lane lane = lanes.get(\"a\"); for (String job : lane.waiting) { lane.waiting().add(job); }",
                "var topic = topics.get(\"a\"); for (String job : topic) { topic.add(job); }");
    }

    @Test
    void anAdditionToAnotherDequeStarts() throws IOException {
        assertStarts(desk(
                "",
                "for (String job : jobs) { done.add(job); append(1L, done, job); } jobs.forEach(done::add);",
                "for (String job : left.waiting()) { right.join(job); right.waiting.add(job); }",
                "for (String job : topics.get(\"a\")) { topics.get(\"b\").add(job); }",
                "copy(jobs, done); copy(done, jobs);",
                "var from = busy ? jobs : done; var to = busy ? done : jobs; for (String job : from) { to.add(job); }",
                "var old = batch; batch = new ArrayDeque<>(); for (String job : old) { batch.add(job); }",
                "var old = batch; takeBatch(); old.forEach(job -> batch.add(job));",
                "for (String job : takeBatch()) { batch.add(job); }"));
    }

    @Test
    void anAdditionThatEndsTheLoopStarts() throws IOException {
        assertStarts(
                desk(
                        "",
                        "for (String job : jobs) { if (job.isEmpty()) { jobs.add(job); break; } }",
                        "for (String job : jobs) { if (job.isEmpty()) { submit(job); return; } }",
                        "for (String job : jobs) { if (job.isEmpty()) { reject(job); } }",
                        "for (String job : jobs) { if (submitIfEmpty(job)) { break; } }",
                        "for (String each : given) { for (String job : jobs) { if (job.equals(each)) { jobs.add(job); break; } } }",
                        "while (true) { for (String job : jobs) { if (job.isEmpty()) { return; } jobs.push(\"\"); break; } }",
                        "boolean found = false; var all = jobs.iterator(); while (all.hasNext() && !found) { if (all.next().isEmpty()) { jobs.add(\"\"); found = true; } }"));
    }

    @Test
    void anAdditionOutsideALoopOverTheDequeStarts() throws IOException {
        assertStarts(desk(
                "",
                "while (!jobs.isEmpty()) { String job = jobs.poll(); if (!job.isEmpty()) { jobs.add(job.substring(1)); } }",
                "for (String job : List.copyOf(jobs)) { jobs.add(job); } new ArrayDeque<>(jobs).forEach(jobs::add);",
                "for (String job : new ArrayDeque<>(jobs)) { jobs.add(job); }",
                "jobs.add(\"first\"); List<String> more = new ArrayList<>(); for (String job : jobs) { more.add(job); } jobs.addAll(more);",
                "List<Runnable> later = new ArrayList<>(); for (String job : jobs) { later.add(() -> jobs.add(job)); } later.forEach(Runnable::run);",
                "for (String job : jobs) { finish(job, false); }",
                "busy = true; for (String job : jobs) { submitOrDefer(job); } busy = false;"));
    }

    @Test
    void aChangeThatDoesNotDependOnTheArrayStarts() throws IOException {
        assertStarts(desk(
                "",
                "var all = jobs.iterator(); while (all.hasNext()) { if (all.next().isEmpty()) { all.remove(); } }",
                "var all = jobs.iterator(); while (all.hasNext()) { String job = all.next(); all.remove(); submit(job); }",
                "var all = jobs.iterator(); while (all.hasNext()) { String job = all.next(); drop(all); jobs.add(job); }",
                "for (String job : jobs) { jobs.remove(job); }",
                "for (String job : jobs) { jobs.add(jobs.poll()); }",
                "for (String job : jobs) { dropFirst(); jobs.add(job); }",
                "for (String job : jobs) { rotate(); }",
                "jobs.forEach(jobs::addFirst);",
                "jobs.stream().forEach(jobs::add);"));
    }

    @Test
    void anAdditionToAnotherKindOfQueueOrToALocalDequeStarts() throws IOException {
        assertStarts(desk(
                "",
                "for (String job : linked) { linked.add(job); }",
                "for (String job : concurrent) { concurrent.addFirst(job); }",
                "for (String job : ranked) { ranked.add(job); }",
                "repeat(concurrent); repeat(new ArrayDeque<>(given));",
                "ArrayDeque<String> local = new ArrayDeque<>(); local.addAll(jobs); for (String job : local) { local.add(job); }",
                "Lane lane = new Lane(); for (String job : lane.waiting) { lane.join(job); }"));
    }

    @Test
    void aMarkOnTheMethodSuppressesTheFinding() throws IOException {
        assertStarts(desk(
                "@Deterministic(value = \"it is empty\", ignore = Kind.ORDER)",
                "for (String job : jobs) { submit(job); }"));
    }

    @Test
    void aMarkOnTheFieldSuppressesTheFinding() throws IOException {
        assertStarts(desk("", "for (String job : reviewed) { reviewed.add(job); }"));
    }
}
