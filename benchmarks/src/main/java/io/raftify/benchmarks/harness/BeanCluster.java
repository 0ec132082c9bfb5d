package io.raftify.benchmarks.harness;

import io.raftify.actuate.Readiness;
import io.raftify.benchmarks.contender.Measurement;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.springframework.util.FileSystemUtils;

/** Members with one replicated bean, each in its own process. Callers run in the leader's process. */
public final class BeanCluster implements Target, AutoCloseable {

    private final String name;
    private final Class<?> bean;
    private final String classPath;
    private final Settings settings;
    private final List<String> properties;
    private final List<String> addresses = new ArrayList<>();
    private final List<HostProcess> members = new ArrayList<>();
    private int entries;

    public BeanCluster(String name, Class<?> bean, Settings settings, String... properties) {
        this(name, bean, HostProcess.CLASS_PATH, settings, properties);
    }

    public BeanCluster(String name, Class<?> bean, String classPath, Settings settings, String... properties) {
        this.name = name;
        this.bean = bean;
        this.classPath = classPath;
        this.settings = settings;
        this.properties = List.of(properties);
    }

    public void start(int size) throws Exception {
        for (int i = 0; i < size; i++) {
            addresses.add(Ports.nextAddress());
        }
        for (int i = 0; i < size; i++) {
            members.add(launch(i, false));
        }
        awaitServing();
    }

    /** Raises the format level, which stays low if a member was late for the first command. */
    public void upgradeFormat() throws Exception {
        leader().run(host -> host.node().upgradeFormat(Duration.ofSeconds(30)).join());
    }

    /** Returns once the new member votes and serves. */
    public HostProcess join() throws Exception {
        addresses.add(Ports.nextAddress());
        HostProcess member = launch(members.size(), true);
        members.add(member);
        member.awaitServing();
        return member;
    }

    /** Restarts a follower, or the only member. Returns the seconds from process start to the first answer. */
    public double restart(boolean gracefully) throws Exception {
        int index = (members.indexOf(leader()) + 1) % members.size();
        if (gracefully) {
            members.get(index).run(Host::shutDown);
        }
        members.get(index).kill();
        long started = System.nanoTime();
        members.set(index, launch(index, false));
        members.get(index).awaitServing();
        return (System.nanoTime() - started) / 1e9;
    }

    /** Restarts a member gracefully with another class for its bean. Returns the seconds from the shutdown until it is ready. */
    public double replace(int index, Class<?> build) throws Exception {
        long started = System.nanoTime();
        members.get(index).run(Host::shutDown);
        members.get(index).kill();
        HostProcess member = launch(index, false, build);
        members.set(index, member);
        Await.until(
                "a replaced member to be ready; see " + directory(index) + ".log",
                () -> member.call(host -> Readiness.of(host.node().status()).ready()));
        return (System.nanoTime() - started) / 1e9;
    }

    private HostProcess launch(int index, boolean join) throws IOException {
        return launch(index, join, bean);
    }

    private HostProcess launch(int index, boolean join, Class<?> build) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(
                build.getName(),
                "--raftify.node-id=n" + index,
                "--raftify.data-dir=" + directory(index),
                "--raftify.cluster.join=" + join));
        arguments.addAll(properties);
        for (int peer = 0; peer < addresses.size(); peer++) {
            arguments.add("--raftify.cluster.peers.n" + peer + "=" + addresses.get(peer));
        }
        return new HostProcess(classPath, settings.jvmOptions(), arguments, Path.of(directory(index) + ".log"));
    }

    public List<HostProcess> members() {
        return List.copyOf(members);
    }

    public Path directory(int index) {
        return settings.work().resolve(name + "-n" + index);
    }

    public HostProcess leader() throws Exception {
        List<HostProcess> leaders = new ArrayList<>();
        Await.until("a leader", () -> {
            for (HostProcess member : members) {
                if (member.call(host -> host.node().status().leading())) {
                    leaders.add(member);
                }
            }
            return !leaders.isEmpty();
        });
        return leaders.get(0);
    }

    public HostProcess follower() throws Exception {
        return members.get((members.indexOf(leader()) + 1) % members.size());
    }

    private void awaitServing() throws Exception {
        for (HostProcess member : members) {
            member.awaitServing();
        }
    }

    public void growTo(int total) throws Exception {
        long started = System.nanoTime();
        while (entries < total) {
            int from = entries;
            int to = from + Math.min(total - from, 1_000_000);
            leader().run(host -> host.fill(from, to));
            awaitServing();
            entries = to;
            System.out.printf("%s: %,d entries after %.0f s%n", name, to, (System.nanoTime() - started) / 1e9);
        }
        for (HostProcess member : members) {
            int size = member.call(host -> host.accounts().size());
            if (size != total) {
                throw new IllegalStateException("A member has " + size + " entries instead of " + total + ".");
            }
        }
    }

    /** Returns the member that the callers run in. */
    public HostProcess startCallers(Workload workload) throws Exception {
        int keys = entries;
        HostProcess leader = leader();
        leader.run(host -> host.startCallers(workload, keys));
        return leader;
    }

    /** With {@code --jfr}, records each member during the work. A later recording replaces one with the same label. */
    public <T> T profile(String label, Callable<T> work) throws Exception {
        if (!settings.jfr()) {
            return work.call();
        }
        int leader = members.indexOf(leader());
        for (int i = 0; i < members.size(); i++) {
            String file = settings.work()
                    .resolve(name + "-" + label.replace(' ', '-') + (i == leader ? "-leader" : "-n" + i) + ".jfr")
                    .toString();
            members.get(i).run(host -> host.startRecording(file));
        }
        T result = work.call();
        for (HostProcess member : members) {
            member.run(Host::stopRecording);
        }
        return result;
    }

    @Override
    public String name() {
        return name;
    }

    /**
     * Loads the table files into the page cache, since some machines evict idle pages. Then runs the workload, so that the measurement
     * pays for checkpoints of this workload and not of the previous one.
     */
    @Override
    public void prepare(Workload workload, Duration time) throws Exception {
        for (int i = 0; i < members.size(); i++) {
            File[] tables = directory(i).resolve("tables").toFile().listFiles();
            for (File table : tables == null ? new File[0] : tables) {
                Files.copy(table.toPath(), OutputStream.nullOutputStream());
            }
        }
        startCallers(workload).call(host -> host.stopCallersAfter(time));
    }

    @Override
    public Measurement measure(Workload workload, Duration time) throws Exception {
        return profile(workload.label(), () -> startCallers(workload).call(host -> host.stopCallersAfter(time)));
    }

    @Override
    public Duration cpu() {
        return Target.cpuOf(members.stream().map(HostProcess::process));
    }

    /** Deletes the data, and keeps logs and recordings. */
    @Override
    public void close() throws IOException {
        members.forEach(HostProcess::kill);
        for (int i = 0; i < members.size(); i++) {
            FileSystemUtils.deleteRecursively(directory(i));
        }
    }
}
