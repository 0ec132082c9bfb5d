package io.raftify.benchmarks.peers;

import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.harness.Baseline;
import io.raftify.benchmarks.harness.PostgresServers;
import io.raftify.benchmarks.harness.Results;
import io.raftify.benchmarks.harness.Settings;
import io.raftify.benchmarks.harness.Side;
import io.raftify.benchmarks.report.Spread;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The entry point of {@code benchmarks/run-peers}. All systems stay up, and one is under load at a time.
 *
 * <p>The run takes under 15 minutes, and fails unless the counters sum to the acknowledged writes.
 *
 * <ul>
 *   <li>It needs {@code etcd} on the {@code PATH}, and PostgreSQL's server programs on the {@code PATH} or in Debian's
 *       location. It skips a system that is absent.
 *   <li>The bean has the default settings, except for an election timeout of 10 s, because PostgreSQL's 256 processes
 *       can starve the idle members for seconds. The heartbeat interval stays at 100 ms.
 *   <li>Aeron's threads yield while it is measured, which is its fastest idle strategy on two cores, and sleep while
 *       other systems are measured. Its idle CPU is that of its default strategy, which backs off.
 *   <li>If {@code BENCHMARKS_BASELINE} names a built checkout, the tables gain a column for that build.
 * </ul>
 */
public final class PeerBenchmark {

    private static final String USAGE = """
            benchmarks/run-peers [options]
              --short            3 rounds after a warm-up of 75 s
              --only A,B         any of bean, baseline, etcd, postgresql, aeron (all that are installed)
              --etcd-entries N   counters in each system (100000)
              --rounds N         measurements of each workload, after the warm-up (5)
              --seconds N        length of a measurement (2)
              --warm-up N        seconds of unmeasured load on each raftify cluster; the others need less (160)
              --jfr              writes a flight recording for each raftify member and workload
              --jvm OPTION       for the members of raftify and Aeron, after -Xmx1g; repeatable
              --work DIR         parent of the run's directory (benchmarks/target/peers)
            The baseline is the built checkout that BENCHMARKS_BASELINE names.
            """;

    private static final List<String> NAMES = List.of("bean", "baseline", "etcd", "postgresql", "aeron");

    private final Settings settings;
    private final List<Peer> peers;
    private final Map<Peer, Long> initialTotal = new HashMap<>();
    private final Map<Peer, Long> acknowledged = new HashMap<>();
    private final Map<Peer, Long> failed = new HashMap<>();

    private PeerBenchmark(Settings settings, List<Peer> peers) {
        this.settings = settings;
        this.peers = peers;
    }

    public static void main(String[] arguments) {
        Locale.setDefault(Locale.ROOT);
        if (List.of(arguments).contains("--help")) {
            System.out.print(USAGE);
            return;
        }
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> ProcessHandle.current().children().forEach(ProcessHandle::destroy)));
        try {
            parse(new ArrayList<>(List.of(arguments))).run();
        } catch (Exception failure) {
            failure.printStackTrace();
            // Aeron's threads would keep the process alive.
            System.exit(1);
        }
    }

    private static PeerBenchmark parse(List<String> words) {
        List<String> names = NAMES;
        int only = words.indexOf("--only");
        if (only >= 0 && only + 1 < words.size()) {
            names = List.of(words.remove(only + 1).split(",", -1));
            words.remove(only);
        }
        words.addAll(
                0, words.remove("--short") ? List.of("--rounds", "3", "--warm-up", "75") : List.of("--warm-up", "160"));
        words.addAll(0, List.of("--seconds", "2", "--jvm", "-Xmx1g", "--work", "benchmarks/target/peers"));
        Settings settings = Settings.parse(words.toArray(String[]::new));
        List<Peer> peers = new ArrayList<>();
        for (String name : names) {
            peer(name, settings)
                    .ifPresentOrElse(peers::add, () -> System.out.println("Skipping " + name + ", which is absent."));
        }
        if (peers.isEmpty()) {
            throw new IllegalArgumentException("None of " + names + " is installed.");
        }
        return new PeerBenchmark(settings, peers);
    }

    private static Optional<? extends Peer> peer(String name, Settings settings) {
        return switch (name) {
            case "bean" -> Optional.of(new BeanPeer("Bean", null, settings));
            case "baseline" -> Baseline.fromEnvironment().map(baseline -> new BeanPeer("Baseline", baseline, settings));
            case "etcd" -> EtcdCluster.isInstalled() ? Optional.of(new EtcdCluster(settings)) : Optional.empty();
            case "postgresql" -> PostgresServers.programs().map(programs -> new PostgresCluster(programs, settings));
            case "aeron" -> Optional.of(new AeronPeer(settings));
            default -> throw new IllegalArgumentException("--only accepts only " + NAMES + ".");
        };
    }

    private void run() throws Exception {
        Files.createDirectories(settings.work());
        long started = System.nanoTime();
        try {
            for (Peer peer : peers) {
                peer.start();
                initialTotal.put(peer, peer.total());
                warmUp(peer);
            }
            PeerTable table = measure();
            List<String> lines = new ArrayList<>(table.lines(idleCpu()));
            for (Peer peer : peers) {
                checkTotal(peer);
            }
            lines.add(
                    "%nJava %s, %d cores, %,d counters; median (range) of %d rounds of %d s. The sums are correct. The run took %d s."
                            .formatted(
                                    Runtime.version(),
                                    Runtime.getRuntime().availableProcessors(),
                                    settings.etcdEntries(),
                                    settings.rounds(),
                                    settings.time().toSeconds(),
                                    Duration.ofNanos(System.nanoTime() - started)
                                            .toSeconds()));
            Path file = Files.write(settings.work().resolve("results.md"), lines);
            System.out.printf("%n%s%nWritten to %s%n", String.join("\n", lines), file);
        } finally {
            for (Peer peer : peers) {
                peer.close();
            }
        }
    }

    /** Alternates the jobs, so that the JIT compiles for all of them. The light ones leave it processor time. */
    private void warmUp(Peer peer) throws Exception {
        Duration time =
                settings.warmUp().dividedBy(peer instanceof BeanPeer ? 1 : peer instanceof PostgresCluster ? 16 : 6);
        long started = System.nanoTime();
        while (System.nanoTime() - started < time.toNanos()) {
            for (Job job : peer.jobs()) {
                Measurement result = load(peer, job, Duration.ofSeconds(1));
                if (job == Job.WRITE_64) {
                    System.out.printf("warm-up, %s, %s: %s%n", peer.name(), job.label, Results.describe(result));
                }
            }
        }
    }

    private PeerTable measure() throws Exception {
        PeerTable table = new PeerTable(peers);
        List<Side> sides = new ArrayList<>();
        for (Job job : Job.values()) {
            for (Peer peer :
                    peers.stream().filter(each -> each.jobs().contains(job)).toList()) {
                Side side = new Side(peer.name() + ", " + job.label, time -> {
                    // Unmeasured, while the previous system finishes its background work.
                    load(peer, job, time.dividedBy(5));
                    return load(peer, job, time);
                });
                sides.add(side);
                table.add(peer, job, side);
            }
        }
        Side.interleave(sides, settings, Duration.ZERO);
        return table;
    }

    private Measurement load(Peer peer, Job job, Duration time) throws Exception {
        Measurement result = peer.run(job, time);
        if (job.adds) {
            acknowledged.merge(peer, result.operations(), Long::sum);
            failed.merge(peer, result.failures(), Long::sum);
        }
        return result;
    }

    /** A failed write may or may not have been applied. */
    private void checkTotal(Peer peer) throws Exception {
        long least = initialTotal.getOrDefault(peer, 0L) + acknowledged.getOrDefault(peer, 0L);
        long most = least + failed.getOrDefault(peer, 0L);
        long total = peer.total();
        if (total < least || total > most) {
            throw new IllegalStateException(
                    "The counters of %s sum to %,d instead of %,d to %,d.".formatted(peer.name(), total, least, most));
        }
    }

    /** Aeron idles with its default strategy, after the others are measured. */
    private Map<Peer, String> idleCpu() throws Exception {
        // Lets compilers and checkpoints finish.
        Thread.sleep(settings.time().multipliedBy(3).toMillis());
        Map<Peer, String> shares = idleCpu(peers);
        for (Peer peer : peers) {
            if (peer instanceof AeronPeer aeron) {
                System.out.println("Aeron while others are measured, % of a core: " + shares.get(aeron));
                aeron.idle(AeronIdling.Mode.BACK_OFF);
                shares.putAll(idleCpu(List.of(aeron)));
            }
        }
        return shares;
    }

    private Map<Peer, String> idleCpu(List<Peer> group) throws InterruptedException {
        double[][] shares = new double[group.size()][settings.rounds()];
        for (int round = 0; round < settings.rounds(); round++) {
            long started = System.nanoTime();
            List<Duration> before = group.stream().map(Peer::cpu).toList();
            long reading = System.nanoTime() - started;
            Thread.sleep(settings.time().toMillis());
            for (int i = 0; i < group.size(); i++) {
                shares[i][round] = 100.0
                        * group.get(i).cpu().minus(before.get(i)).toNanos()
                        / (settings.time().toNanos() + reading);
            }
        }
        Map<Peer, String> texts = new HashMap<>();
        for (int i = 0; i < group.size(); i++) {
            texts.put(group.get(i), Spread.text("%.1f", shares[i]));
        }
        return texts;
    }
}
