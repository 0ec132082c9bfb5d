package io.raftify.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.deployment.Call.Verb;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Calls every member and client, and records the answers. */
final class Traffic implements AutoCloseable {

    private static final List<Book> BOOKS = List.of(Book.values());
    private static final int CALLERS_PER_INSTANCE = 2;
    private static final Duration THINK_TIME = Duration.ofMillis(300);

    /** Whether some payments exceed the limit. */
    volatile boolean largePayments;

    /** The edits that a majority of the members is certain to have. */
    volatile Set<Edit> supported;

    private final LedgerCluster cluster;
    private final Queue<Call> calls = new ConcurrentLinkedQueue<>();
    private final Set<Instance> waiting = ConcurrentHashMap.newKeySet();
    private final AtomicLong ids = new AtomicLong();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<CompletableFuture<Void>> callers = new ArrayList<>();
    private volatile boolean stopped;

    /** Has no callers of its own, and records the calls of others. */
    Traffic(LedgerCluster cluster) {
        this.cluster = cluster;
        this.supported = cluster.members.get(0).build().edits();
    }

    /** @param callable which instances get calls */
    Traffic(LedgerCluster cluster, long seed, Predicate<Instance.Status> callable) {
        this(cluster);
        Random seeds = new Random(seed);
        for (Instance instance : cluster.instances()) {
            for (int i = 0; i < CALLERS_PER_INSTANCE; i++) {
                Random random = new Random(seeds.nextLong());
                callers.add(CompletableFuture.runAsync(() -> keepCalling(instance, random, callable), threads));
            }
        }
    }

    private void keepCalling(Instance instance, Random random, Predicate<Instance.Status> callable) {
        while (!stopped) {
            instance.ifInRotation(() -> {
                if (callable.test(instance.status())) {
                    callAny(instance, random);
                }
            });
            LockSupport.parkNanos(random.nextLong(2 * THINK_TIME.toNanos()));
        }
    }

    private void callAny(Instance instance, Random random) {
        int amount = 1 + random.nextInt(largePayments ? 100 : 50);
        int choice = random.nextInt(12);
        switch (choice) {
            case 0, 1, 2, 3 ->
                pay(instance, choice == 3 && instance.build().has(Edit.NEW_COMMAND) ? Verb.REFUND : Verb.PAY, amount);
            case 4 -> call(instance, Verb.NOTE, Book.NOTES, 0);
            case 5 -> call(instance, Verb.STAMP, Book.STAMPS, 0);
            case 6 -> call(instance, Verb.REMIND, Book.REMINDERS, 0);
            default -> call(instance, Verb.READ, BOOKS.get(random.nextInt(BOOKS.size())), 0);
        }
    }

    /** A client repeats a premature call until its timeout, which must not occupy all its callers. */
    private void pay(Instance instance, Verb verb, int amount) {
        if (!isPremature(instance, verb)) {
            call(instance, verb, Book.PAYMENTS, amount);
        } else if (waiting.add(instance)) {
            call(instance, verb, Book.PAYMENTS, amount);
            waiting.remove(instance);
        }
    }

    Answer call(Instance instance, Verb verb, Book book, int amount) {
        String id = instance.name + "-" + ids.incrementAndGet();
        boolean premature = isPremature(instance, verb);
        long start = System.nanoTime();
        Answer answer = instance.ask(verb + " " + (verb == Verb.READ ? book : id) + " " + amount);
        Call call = new Call(
                instance.name,
                verb,
                book,
                id,
                amount,
                start,
                System.nanoTime(),
                premature || isPremature(instance, verb),
                answer);
        calls.add(call);
        return answer;
    }

    /** Records a call that has reached no instance. */
    void reject(Verb verb, Book book, String reason) {
        long now = System.nanoTime();
        Answer answer = new Answer(Answer.Kind.REJECTED, reason);
        calls.add(new Call("nobody", verb, book, "nobody-" + ids.incrementAndGet(), 0, now, now, false, answer));
    }

    /** The calls that have ended. */
    List<Call> calls() {
        return List.copyOf(calls);
    }

    private boolean isPremature(Instance instance, Verb verb) {
        return switch (verb) {
            case PAY -> instance.build().has(Edit.VERSION) && !supported.contains(Edit.VERSION);
            case REFUND -> !supported.contains(Edit.NEW_COMMAND);
            default -> false;
        };
    }

    /** Waits until every instance has answered some new commands and queries. */
    void awaitServing() {
        long since = System.nanoTime();
        for (Instance instance : cluster.instances()) {
            cluster.await(
                    instance + " serves commands and queries",
                    () -> calls.stream()
                            .filter(call -> call.start() > since
                                    && call.caller().equals(instance.name)
                                    && call.answer().returned())
                            .collect(Collectors.partitioningBy(call -> call.verb() == Verb.READ, Collectors.counting()))
                            .values()
                            .stream()
                            .allMatch(count -> count >= 3));
        }
    }

    /** Makes each call that reveals an edit. */
    void probe(Instance member) {
        cluster.await(
                member + " answers each command",
                () -> Stream.of(
                                call(member, Verb.PAY, Book.PAYMENTS, 1),
                                call(member, Verb.PAY, Book.PAYMENTS, largePayments ? 100 : 50),
                                call(member, Verb.NOTE, Book.NOTES, 0),
                                call(member, Verb.STAMP, Book.STAMPS, 0))
                        .noneMatch(Answer::failed));
    }

    /** Ends the traffic, and checks that all answers are true, that all members agree, and that every timer and effect has run. */
    Audit finishAndVerify() throws IOException {
        close();
        Instance first = cluster.members.get(0);
        // Timers fire in order, so this one is the last.
        assertThat(call(first, Verb.REMIND, Book.REMINDERS, 0)).matches(Answer::returned);
        String last = first.name + "-" + ids.get();
        cluster.await(
                "the last timer",
                () -> lines(first, Book.REMINDERS).stream().map(Audit::idOf).anyMatch(last::equals));
        Map<Book, List<String>> books = new EnumMap<>(Book.class);
        for (Book book : Book.values()) {
            books.put(book, lines(first, book));
            for (Instance other : cluster.instances()) {
                assertThat(lines(other, book)).as("%s on %s", book, other).isEqualTo(books.get(book));
            }
        }
        Audit audit = new Audit(List.copyOf(calls), books);
        cluster.log(calls.stream()
                .collect(Collectors.groupingBy(call -> call.answer().kind(), Collectors.counting()))
                .toString());
        assertThat(audit.violations().stream().limit(10))
                .as("wrong answers; see %s", cluster.work)
                .isEmpty();
        assertThat(books.get(Book.RECEIPTS)).isEqualTo(books.get(Book.PAYMENTS));
        cluster.await("every effect", () -> cluster.mail().keySet().containsAll(books.get(Book.REMINDERS)));
        assertThat(cluster.mail())
                .containsOnlyKeys(books.get(Book.REMINDERS))
                .allSatisfy((key, runs) -> assertThat(Set.copyOf(runs))
                        .as("ids of the effect %s", key)
                        .hasSize(1));
        return audit;
    }

    private static List<String> lines(Instance instance, Book book) {
        return instance.require("lines " + book).lines().toList();
    }

    @Override
    public void close() throws IOException {
        stopped = true;
        threads.shutdown();
        callers.forEach(CompletableFuture::join);
        Instant origin = Instant.now().minusNanos(System.nanoTime());
        Files.write(
                cluster.work.resolve("calls.txt"),
                calls.stream()
                        .map(call -> origin.plusNanos(call.start()) + " " + call)
                        .toList());
    }
}
