package io.raftify.sample.training;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.springframework.util.FileSystemUtils;

/**
 * Starts three members on loopback, and sells seats on them. The first member records an AOT cache while it follows and while it leads.
 * The members use free ports and a temporary directory, so the run touches no real data.
 */
final class TrainingRun {

    private static final int MEMBERS = 3;
    private static final int SEATS_PER_SHOW = 90;

    private final List<TrainingMember> members = new ArrayList<>();

    private TrainingRun() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        if (arguments.length != 2) {
            throw new IllegalArgumentException(
                    "The training run needs two arguments: the extracted jar, and the cache to write.");
        }
        Path cache = Path.of(arguments[1]);
        Path data = Files.createTempDirectory("training");
        TrainingRun run = new TrainingRun();
        try {
            run.start(Path.of(arguments[0]), cache, data);
            run.train();
        } finally {
            run.members.forEach(TrainingMember::kill);
            FileSystemUtils.deleteRecursively(data);
        }
        if (!Files.exists(cache)) {
            throw new IOException("The training run has not written " + cache + ". See the output of n1 above.");
        }
    }

    private void start(Path jar, Path cache, Path data) throws IOException {
        List<Integer> ports = freePorts(2 * MEMBERS);
        List<String> peers = new ArrayList<>();
        for (int i = 0; i < MEMBERS; i++) {
            peers.add(id(i) + "=127.0.0.1:" + ports.get(MEMBERS + i));
        }
        // These values replace any real cluster that the packaged configuration describes.
        List<String> properties = List.of(
                "--raftify.data-dir=" + data.resolve("${raftify.node-id}"),
                "--raftify.cluster.peers=" + String.join(",", peers),
                "--raftify.client.members=",
                "--raftify.backup.location=");
        for (int i = 0; i < MEMBERS; i++) {
            List<String> options = i == 0 ? List.of("-XX:AOTCacheOutput=" + cache, "-Xlog:aot=error") : List.of();
            members.add(new TrainingMember(id(i), ports.get(i), jar, options, properties));
        }
    }

    private static String id(int index) {
        return "n" + (index + 1);
    }

    /** Keeps all sockets open until the last one has its port, so that the ports differ. */
    private static List<Integer> freePorts(int count) throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        try {
            while (sockets.size() < count) {
                sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
            }
            return sockets.stream().map(ServerSocket::getLocalPort).toList();
        } finally {
            for (ServerSocket socket : sockets) {
                socket.close();
            }
        }
    }

    private void train() throws IOException, InterruptedException {
        for (TrainingMember member : members) {
            member.get("/actuator/health/readiness");
        }
        TrainingMember recorder = members.get(0);
        members.get(1).lead();
        sell(1);
        recorder.lead();
        sell(2);
        recorder.get("/actuator/prometheus");
        // A JVM writes its cache when it exits.
        recorder.stop();
    }

    private void sell(int show) throws IOException, InterruptedException {
        for (int seat = 1; seat <= SEATS_PER_SHOW; seat++) {
            TrainingMember member = members.get(seat % MEMBERS);
            String order = "{\"orderId\":\"order-" + show + "-" + seat + "\",\"buyer\":\"training\"}";
            member.post("/shows/" + show + "/holds/" + seat, order);
            member.post("/shows/" + show + "/seats/" + seat, order);
            member.get("/shows/" + show);
        }
    }
}
