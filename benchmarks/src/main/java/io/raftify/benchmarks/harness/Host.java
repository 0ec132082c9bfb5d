package io.raftify.benchmarks.harness;

import io.raftify.benchmarks.contender.Measurement;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.RaftNode;
import io.raftify.node.ReadUnavailableException;
import io.raftify.node.Role;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.text.ParseException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import jdk.jfr.Configuration;
import jdk.jfr.Recording;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.context.ConfigurableApplicationContext;

/** A member's process. Runs the tasks that a {@link HostProcess} sends. */
public final class Host {

    private static final int BATCH = 10_000;

    private final ConfigurableApplicationContext context;
    private final @Nullable Accounts accounts;
    private @Nullable Callers callers;
    private @Nullable Recording recording;

    private Host(ConfigurableApplicationContext context) {
        this.context = context;
        this.accounts = context.getBeanProvider(Accounts.class).getIfAvailable();
    }

    /** The arguments are the bean's class and Spring properties. */
    public static void main(String[] arguments) {
        ChildJvm.serve(() -> {
            // Meters and tracing are on the class path for other benchmarks.
            System.setProperty(
                    "spring.autoconfigure.exclude",
                    ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                            .filter(name -> name.contains(".micrometer."))
                            .collect(Collectors.joining(",")));
            return new Host(new SpringApplicationBuilder(Application.class, Class.forName(arguments[0]))
                    .web(WebApplicationType.NONE)
                    .run(arguments));
        });
    }

    public Accounts accounts() {
        return Objects.requireNonNull(accounts);
    }

    public <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    public RaftNode node() {
        return context.getBean(RaftNode.class);
    }

    /** Whether this member votes and answers a linearizable query. */
    boolean serves() {
        try {
            Role role = node().status().role();
            if (role != Role.LEADER && role != Role.FOLLOWER) {
                return false;
            }
            bean(Sized.class).size();
            return true;
        } catch (ReadUnavailableException notYet) {
            return false;
        }
    }

    /** A command for the ids from {@code from} to before {@code to}, which may be applied twice. */
    public interface Batch {
        void apply(long from, long to);
    }

    void fill(int from, int to) throws Exception {
        inBatches(from, to, accounts()::fill);
    }

    public void inBatches(long from, long to, Batch batch) throws Exception {
        for (long next = from; next < to; next += BATCH) {
            long first = next;
            Await.until("a batch to be applied", () -> {
                try {
                    batch.apply(first, Math.min(to, first + BATCH));
                    return true;
                } catch (ProposalRejectedException | OutcomeUnknownException failure) {
                    System.err.println("Retrying a batch: " + failure);
                    return false;
                }
            });
        }
    }

    public void startCallers(Workload workload, int entries) {
        startCallers(workload.callers(), () -> {
            long id = workload.nextKey(entries);
            switch (workload.write()) {
                case PUT -> accounts().put(id, Accounts.Account.changed(id));
                case READ_MODIFY_WRITE -> accounts().deposit(id);
            }
        });
    }

    public void startCallers(int count, Runnable call) {
        callers = Callers.start(count, call);
    }

    public void startPacedCallers(int count, int perSecond, Runnable call) {
        callers = Callers.paced(count, perSecond, call);
    }

    public Measurement stopCallersAfter(Duration time) throws InterruptedException {
        return Objects.requireNonNull(callers).stopAfter(time);
    }

    /** Makes calls with random keys, 1,024 at a time, and returns how many succeeded. */
    public long callWithNewKeys(int count) {
        Deque<CompletableFuture<Long>> pending = new ArrayDeque<>();
        ThreadLocalRandom random = ThreadLocalRandom.current();
        long failed = 0;
        int sent = 0;
        while (sent < count || !pending.isEmpty()) {
            try {
                if (sent < count && pending.size() < 1_024) {
                    sent++;
                    pending.add(accounts().keyed(new UUID(random.nextLong(), random.nextLong())));
                } else {
                    pending.remove().join();
                }
            } catch (CompletionException | ProposalRejectedException failure) {
                if (failed++ == 0) {
                    System.err.println("A keyed call failed: " + failure);
                }
                LockSupport.parkNanos(1_000_000);
            }
        }
        return count - failed;
    }

    public long liveHeap() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    void startRecording(String file) throws IOException, ParseException {
        recording = new Recording(Configuration.getConfiguration("profile"));
        recording.setDestination(Path.of(file));
        recording.start();
    }

    void stopRecording() {
        if (recording != null) {
            recording.stop();
            recording = null;
        }
    }

    public void shutDown() {
        context.close();
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Application {}
}
