package io.raftify.chaos.process;

import io.raftify.member.FreePorts;
import io.raftify.node.StorageType;
import io.raftify.testing.QuickStart;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Rig (b): all members on this machine's loopback, each with a directory on the machine's own disk. */
public final class Loopback implements Hosts {

    /** Of a call, unless a test says otherwise. */
    static final Duration DEADLINE = Duration.ofSeconds(2);

    /** Quick to start, and small: three of them share a machine with their clients. */
    static final List<String> JVM_OPTIONS = QuickStart.options("-Xmx256m");

    private final Path work;
    private final Duration deadline;
    private final Map<String, String> peers = new TreeMap<>();

    /** @param work where data, sockets and logs go; its path must be short, since sockets are in it */
    public Loopback(int size, Path work) {
        this(size, work, DEADLINE);
    }

    /** @param deadline of every call */
    Loopback(int size, Path work, Duration deadline) {
        this.work = work;
        this.deadline = deadline;
        List<Integer> ports = FreePorts.find(size);
        for (int i = 0; i < size; i++) {
            peers.put("n" + (i + 1), "127.0.0.1:" + ports.get(i));
        }
        try {
            Files.createDirectories(work);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public List<String> members() {
        return List.copyOf(peers.keySet());
    }

    @Override
    public MemberProcess process(String member) {
        return process(member, work.resolve(member), Map.of());
    }

    MemberProcess process(String member, Path data, Map<String, String> environment) {
        Path socket = work.resolve(member + ".sock");
        return new MemberProcess(
                member,
                MemberProcess.java(JVM_OPTIONS, arguments(member, data, socket, peers, deadline)),
                environment,
                data,
                socket,
                work.resolve(member + ".log"));
    }

    /** The properties of a member's application. */
    static List<String> arguments(String member, Path data, Path socket, Map<String, String> peers, Duration deadline) {
        List<String> arguments = new ArrayList<>(List.of(
                "--" + MemberMain.SOCKET + "=" + socket,
                "--raftify.node-id=" + member,
                "--raftify.data-dir=" + data,
                "--raftify.cluster.name=chaos",
                "--raftify.storage.type=" + System.getProperty("chaos.storage", StorageType.FILE),
                // Several in a round: a member that comes back restores its objects from one.
                "--raftify.snapshot.entries=50",
                "--raftify.proposal.timeout=" + deadline.toMillis() + "ms",
                "--raftify.read.timeout=" + deadline.toMillis() + "ms"));
        peers.forEach((peer, address) -> arguments.add("--raftify.cluster.peers." + peer + "=" + address));
        return arguments;
    }

    @Override
    public void heal() {
        // Nothing here can be ill but the processes.
    }

    @Override
    public void close() {
        // The directory stays: it is evidence.
    }
}
