package io.raftify.benchmarks.peers;

import io.aeron.CommonContext;
import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.harness.HostProcess;
import io.raftify.benchmarks.harness.Ports;
import io.raftify.benchmarks.harness.Settings;
import io.raftify.benchmarks.harness.Target;
import io.raftify.benchmarks.peers.AeronIdling.Mode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.util.FileSystemUtils;

/** Three members of an Aeron Cluster that sync their log. Callers run in this process, and reads go through the log. */
final class AeronPeer implements Peer {

    private final Settings settings;
    private final Path sharedMemory = Path.of(CommonContext.generateRandomDirName());
    private final List<Process> members = new ArrayList<>();
    private @Nullable AeronClient client;

    AeronPeer(Settings settings) {
        this.settings = settings;
    }

    @Override
    public String name() {
        return "Aeron";
    }

    @Override
    public void start() throws IOException {
        StringJoiner all = new StringJoiner("|");
        StringJoiner ingress = new StringJoiner(",");
        for (int id = 0; id < 3; id++) {
            String address = Ports.nextAddress();
            ingress.add(id + "=" + address);
            // After the ingress come the addresses for consensus, the log, catching up and the archive.
            all.add(String.join(
                    ",",
                    "" + id,
                    address,
                    Ports.nextAddress(),
                    Ports.nextAddress(),
                    Ports.nextAddress(),
                    Ports.nextAddress()));
        }
        List<String> options = new ArrayList<>(settings.jvmOptions());
        options.add("--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED");
        for (int id = 0; id < 3; id++) {
            List<String> arguments = List.of(
                    "" + id,
                    all.toString(),
                    settings.work() + "/aeron/n" + id,
                    sharedMemory + "/n" + id,
                    "" + settings.etcdEntries());
            members.add(HostProcess.launch(
                    AeronMember.class,
                    HostProcess.CLASS_PATH,
                    options,
                    arguments,
                    settings.work().resolve("aeron-n" + id + ".log")));
        }
        client = new AeronClient(sharedMemory + "/client", ingress.toString());
        idle(Mode.SLEEP);
    }

    void idle(Mode mode) throws IOException {
        AeronIdling.mode = mode;
        for (Process member : members) {
            member.outputWriter().append(mode.name()).append('\n').flush();
        }
    }

    @Override
    public Measurement run(Job job, Duration time) throws Exception {
        AeronClient session = Objects.requireNonNull(client);
        idle(Mode.YIELD);
        // Waits until every thread has woken.
        Thread.sleep(2 * AeronIdling.SLEEP.toMillis());
        Measurement result = job.run(
                settings.etcdEntries(),
                time,
                id -> session.call(AeronMember.ADD, id).join(),
                id -> session.call(AeronMember.ADD, id),
                id -> session.call(AeronMember.READ, id).join());
        idle(Mode.SLEEP);
        return result;
    }

    @Override
    public long total() throws Exception {
        return Objects.requireNonNull(client).call(AeronMember.TOTAL, 0).get(1, TimeUnit.MINUTES);
    }

    @Override
    public Duration cpu() {
        return Target.cpuOf(members.stream());
    }

    @Override
    public void close() throws IOException {
        if (client != null) {
            client.close();
        }
        for (Process member : members) {
            member.destroyForcibly().onExit().orTimeout(1, TimeUnit.MINUTES).join();
        }
        FileSystemUtils.deleteRecursively(sharedMemory);
        FileSystemUtils.deleteRecursively(settings.work().resolve("aeron"));
    }
}
