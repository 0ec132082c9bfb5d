package io.raftify.chaos.process;

import static java.util.stream.Collectors.joining;

import io.raftify.member.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Three members that serve gRPC on loopback, and two clients of theirs. */
final class LoopbackWithClients implements Hosts {

    private static final List<String> MEMBERS = List.of("n1", "n2", "n3");
    private static final List<String> CLIENTS = List.of("c1", "c2");

    private final Path work;
    private final Map<String, String> peers = new TreeMap<>();
    private final List<Integer> servicePorts;

    /** @param work an existing directory with a short path, for data, sockets and logs */
    LoopbackWithClients(Path work) {
        this.work = work;
        List<Integer> ports = FreePorts.find(2 * MEMBERS.size());
        for (int i = 0; i < MEMBERS.size(); i++) {
            peers.put(MEMBERS.get(i), "127.0.0.1:" + ports.get(i));
        }
        this.servicePorts = ports.subList(MEMBERS.size(), ports.size());
    }

    @Override
    public List<String> members() {
        return MEMBERS;
    }

    @Override
    public List<String> clients() {
        return CLIENTS;
    }

    @Override
    public MemberProcess process(String name) {
        Path data = work.resolve(name);
        Path socket = work.resolve(name + ".sock");
        List<String> command = CLIENTS.contains(name) ? client(name, socket) : member(name, data, socket);
        return new MemberProcess(name, command, Map.of(), data, socket, work.resolve(name + ".log"));
    }

    private List<String> member(String name, Path data, Path socket) {
        List<String> arguments = new ArrayList<>(Loopback.arguments(name, data, socket, peers, Loopback.DEADLINE));
        arguments.addAll(List.of(
                "--raftify.service.enabled=true",
                "--spring.grpc.server.address=127.0.0.1",
                "--spring.grpc.server.port=" + servicePorts.get(MEMBERS.indexOf(name))));
        return MemberProcess.java(Loopback.JVM_OPTIONS, arguments);
    }

    private List<String> client(String name, Path socket) {
        String members = servicePorts.stream().map(port -> "127.0.0.1:" + port).collect(joining(","));
        return MemberProcess.java(
                Loopback.JVM_OPTIONS,
                ClientMain.class,
                List.of(
                        "--" + MemberMain.SOCKET + "=" + socket,
                        "--spring.application.name=" + name,
                        "--raftify.client.members=" + members,
                        "--raftify.client.timeout=" + Loopback.DEADLINE.toMillis() + "ms"));
    }

    @Override
    public void heal() {
        // Only processes fail here.
    }

    @Override
    public void close() {
        // The directory stays as evidence.
    }
}
