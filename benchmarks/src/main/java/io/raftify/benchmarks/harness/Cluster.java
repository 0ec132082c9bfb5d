package io.raftify.benchmarks.harness;

import io.raftify.benchmarks.contender.Cell;
import io.raftify.benchmarks.contender.Contender;
import io.raftify.benchmarks.contender.Layout;
import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.contender.Operation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Three members of one contender, in the processes that a layout says. */
public final class Cluster implements AutoCloseable {

    private static final Duration ELECTION_PATIENCE = Duration.ofSeconds(60);
    private static final int PORTS = 12;

    private final Contender contender;
    private final Layout layout;
    private final Path directory;
    private final List<ChildJvm<MemberMain>> processes = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** Starts them and waits for a leader. */
    public Cluster(ClassPaths classPaths, Contender contender, Layout layout, Path work) throws IOException {
        this.contender = contender;
        this.layout = layout;
        this.directory = Files.createDirectories(
                work.resolve(contender.id() + "-" + layout.name().toLowerCase(java.util.Locale.ROOT)));
        List<Integer> ports = new ArrayList<>();
        while (ports.size() < PORTS) {
            ports.add(Ports.next());
        }
        try {
            for (List<Integer> members : layout.members()) {
                processes.add(new ChildJvm<>(
                        contender.text() + " " + members,
                        MemberMain.class,
                        classPaths.of(contender),
                        layout.jvmOptions(),
                        List.of(contender.id(), directory.toString(), joined(ports), joined(members)),
                        directory.resolve("process-" + joined(members) + ".log")));
            }
            all(process -> process.run(MemberMain::start));
            leader();
        } catch (IOException | RuntimeException notStarted) {
            close();
            throw notStarted;
        }
    }

    private static String joined(List<Integer> numbers) {
        return numbers.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    public Contender contender() {
        return contender;
    }

    public List<ChildJvm<MemberMain>> processes() {
        return processes;
    }

    /** The process in which a member is. */
    public ChildJvm<MemberMain> processOf(int member) {
        return processes.get(layout.processOf(member));
    }

    /** The index of the member that leads; waits for one. */
    public int leader() {
        long deadline = System.nanoTime() + ELECTION_PATIENCE.toNanos();
        while (System.nanoTime() < deadline) {
            for (ChildJvm<MemberMain> process : processes) {
                int leading = process.call(MemberMain::leader);
                if (leading >= 0) {
                    return leading;
                }
            }
            try {
                Thread.sleep(50);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted", interrupted);
            }
        }
        throw new IllegalStateException(contender.text() + " has no leader after " + ELECTION_PATIENCE.toSeconds()
                + " s; see the logs in " + directory);
    }

    /** Measures one cell beside the member whose place it is. */
    public Measurement measure(Cell cell, Duration warmUp, Duration time) {
        int leader = leader();
        int member = cell.operation().onLeader() ? leader : (leader + 1) % 3;
        List<Integer> measuring = new ArrayList<>(List.of(member));
        boolean spread = cell.operation() == Operation.LOCK_SPREAD;
        Cell share = spread ? new Cell(cell.operation(), 0, Math.max(1, cell.inFlight() / 3)) : cell;
        if (spread) {
            measuring.addAll(List.of((member + 1) % 3, (member + 2) % 3));
        }
        long cpuBefore = cpuNanos();
        List<CompletableFuture<Measurement>> answers = new ArrayList<>();
        for (ChildJvm<MemberMain> process : processes) {
            List<Integer> here = measuring.stream()
                    .filter(each -> processOf(each).equals(process))
                    .toList();
            if (!here.isEmpty()) {
                CompletableFuture<Measurement> answer = CompletableFuture.supplyAsync(
                        () -> process.call(main -> main.measure(here, share, warmUp, time)), threads);
                answers.add(here.contains(member) ? 0 : answers.size(), answer);
            }
        }
        answers.forEach(CompletableFuture::join);
        Measurement measurement = answers.get(0).join();
        for (int i = 1; spread && i < answers.size(); i++) {
            measurement = measurement.plus(answers.get(i).join());
        }
        return measurement.withCpu(cpuNanos() - cpuBefore, warmUp.plus(time).toNanos() / 1e9);
    }

    private long cpuNanos() {
        return processes.stream()
                .mapToLong(process -> process.call(MemberMain::cpuNanos))
                .sum();
    }

    private void all(Consumer<ChildJvm<MemberMain>> action) {
        CompletableFuture.allOf(processes.stream()
                        .map(process -> CompletableFuture.runAsync(() -> action.accept(process), threads))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    @Override
    public void close() {
        processes.forEach(ChildJvm::kill);
        threads.shutdownNow();
    }
}
