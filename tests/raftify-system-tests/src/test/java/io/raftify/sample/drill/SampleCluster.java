package io.raftify.sample.drill;

import io.raftify.member.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Members that are started from an empty directory, and gone when this is closed or the JVM ends. */
final class SampleCluster implements AutoCloseable {

    private static final int MOST = 5;

    /** On a slow machine, an application can take minutes to start beside the buyers. */
    private static final Duration START_LIMIT = Duration.ofMinutes(10);

    private static final Duration TELL_EVERY = Duration.ofSeconds(30);

    private final Options options;
    private final List<Integer> ports;
    private final List<MemberProcess> members = new CopyOnWriteArrayList<>();
    private int next;
    private final Thread lastResort = new Thread(() -> members.forEach(MemberProcess::stop));

    /** Three members. */
    SampleCluster(Options options) {
        this(options, 3);
    }

    /** @param options see {@link Options}; ports are chosen by the system unless a base is given */
    SampleCluster(Options options, int founders) {
        this.options = options;
        this.ports = options.portsBase() > 0 ? consecutive(options.portsBase()) : FreePorts.find(2 * MOST);
        empty(options.work());
        Map<String, String> peers = new LinkedHashMap<>();
        for (int i = 0; i < founders; i++) {
            peers.put(id(i), address(i));
        }
        for (next = 0; next < founders; next++) {
            members.add(new MemberProcess(id(next), ports.get(next), peers, options));
        }
        Runtime.getRuntime().addShutdownHook(lastResort);
    }

    private static String id(int i) {
        return "n" + (i + 1);
    }

    private String address(int i) {
        return "127.0.0.1:" + ports.get(MOST + i);
    }

    /** One more, which is not started yet. It lists itself and the first. */
    MemberProcess newMember() {
        int i = next++;
        MemberProcess member =
                new MemberProcess(id(i), ports.get(i), Map.of(id(0), address(0), id(i), address(i)), options);
        members.add(member);
        return member;
    }

    List<MemberProcess> members() {
        return members;
    }

    /** Those to which calls are sent. */
    List<MemberProcess> inService() {
        return members.stream().filter(MemberProcess::inService).toList();
    }

    void startAll() {
        members.forEach(MemberProcess::start);
    }

    /** Kills all members at the same moment: the signals go out before the first end is waited for. */
    void killAll() {
        members.forEach(MemberProcess::kill);
        members.forEach(MemberProcess::awaitEnd);
    }

    /** Waits for the applications to start, and reports a slow start. The patience counts only from then on. */
    void awaitReady(Duration patience, Report report) {
        awaitStarted(report);
        awaitReady(patience);
    }

    void awaitReady(Duration patience) {
        await("every member is ready", patience, () -> {
            requireAlive();
            return members.stream().allMatch(member -> member.client().ready());
        });
        members.forEach(member -> member.setInService(true));
    }

    private void awaitStarted(Report report) {
        String limit = START_LIMIT.toMinutes() + " minutes";
        long begin = System.nanoTime();
        long told = begin;
        for (MemberProcess member : members) {
            while (!member.client().listens()) {
                requireAlive();
                long now = System.nanoTime();
                if (now - begin > START_LIMIT.toNanos()) {
                    throw new IllegalStateException(member.id() + " did not start in " + limit + ": " + member.log());
                }
                if (now - told > TELL_EVERY.toNanos()) {
                    report.event(member.id() + " is still starting; waiting up to " + limit + "; see " + member.log());
                    told = now;
                }
                Pause.millis(50);
            }
        }
    }

    private void requireAlive() {
        members.stream().filter(member -> !member.alive()).findFirst().ifPresent(member -> {
            throw new IllegalStateException(member.id() + " ended by itself; see " + member.log());
        });
    }

    /** The member that says it leads in the highest term. */
    MemberProcess awaitLeader(Duration patience) {
        List<MemberProcess> found = new ArrayList<>();
        await("one member leads", patience, () -> {
            leader().ifPresent(found::add);
            return !found.isEmpty();
        });
        return found.get(0);
    }

    private Optional<MemberProcess> leader() {
        MemberProcess leader = null;
        long highest = -1;
        for (MemberProcess member : members) {
            JsonNode status = status(member);
            if (status != null && status.path("role").asString("").equalsIgnoreCase("leader")) {
                long term = status.path("term").longValue();
                if (term > highest) {
                    highest = term;
                    leader = member;
                }
            }
        }
        return Optional.ofNullable(leader);
    }

    /** What the member says of itself; null while it does not answer. */
    static JsonNode status(MemberProcess member) {
        if (!member.alive()) {
            return null;
        }
        try {
            return member.client().get("/actuator/raft");
        } catch (UncheckedIOException e) {
            return null;
        }
    }

    static void await(String what, Duration patience, BooleanSupplier condition) {
        long deadline = System.nanoTime() + patience.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException("Not within " + patience.toSeconds() + " s: " + what);
            }
            Pause.millis(50);
        }
    }

    @Override
    public void close() {
        members.parallelStream().forEach(MemberProcess::stop);
        Runtime.getRuntime().removeShutdownHook(lastResort);
    }

    private static List<Integer> consecutive(int base) {
        return IntStream.range(0, 2 * MOST)
                .mapToObj(i -> base + i % MOST + i / MOST * 1_000)
                .toList();
    }

    static void empty(Path directory) {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
