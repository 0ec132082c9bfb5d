package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/** Three member processes and their clients. Each of them runs the last release or this version, with the same configuration. */
final class MixedCluster implements AutoCloseable {

    /** The key of the cluster's first command, which is also the first key of a {@link Load}. */
    static final String FIRST_KEY = "key-1";

    private final List<Path> released = ReleaseBuild.latest().applicationClassPath();
    private final List<MemberProcess> members = new ArrayList<>();
    private final List<MemberProcess> clients = new ArrayList<>();
    private final List<String> options = new ArrayList<>();
    private final Path work;

    /** @param name of the directory below {@code target} that keeps the data and the logs */
    MixedCluster(String name, List<String> options) throws IOException, InterruptedException {
        this(name, options, Jvm.HEAP);
    }

    /** @param heap the value of {@code -Xmx} for the members */
    MixedCluster(String name, List<String> options, String heap) throws IOException, InterruptedException {
        this.options.addAll(options);
        work = Path.of("target", name).toAbsolutePath();
        FileSystemUtils.deleteRecursively(work);
        Files.createDirectories(work);
        LocalCluster.MEMBERS.forEach(id -> members.add(new MemberProcess(id, work, heap)));
    }

    /** The class path of the last release. */
    List<Path> released() {
        return released;
    }

    /** The class path of this version. */
    List<Path> current() {
        return Jvm.classPath();
    }

    List<MemberProcess> members() {
        return members;
    }

    /** The clients that {@link #startClients} has started. */
    List<MemberProcess> clients() {
        return clients;
    }

    Path work() {
        return work;
    }

    /**
     * Creates a cluster of the last release at a format level. Below level 4, it is like one that an earlier release has created: its
     * members support level 4, and their configuration has what this version requires for such data.
     */
    void foundOnTheRelease(int level, String... further) {
        MemberProcess first = members.get(0);
        if (level < 4) {
            start(
                    first,
                    released,
                    Stream.concat(Stream.of(further), Stream.of("--raftify.format.max-level=" + level))
                            .toArray(String[]::new));
            options.add(DataRecorder.RAISE_TO_LEVEL_4);
        } else {
            start(first, released, further);
        }
        members.subList(1, members.size()).forEach(member -> start(member, released, further));
        members.forEach(MemberProcess::awaitReady);
        first.call("POST", "/ledger/" + FIRST_KEY);
        if (level < 4) {
            restart(first, released, further);
        }
        assertLevel(level);
    }

    /** Returns before the member is ready. */
    void start(MemberProcess member, List<Path> version, String... further) {
        member.start(
                version,
                members,
                Stream.concat(options.stream(), Stream.of(further)).toArray(String[]::new));
    }

    /** Starts all members, and waits until they are ready. */
    void startAll(List<Path> version, String... further) {
        members.forEach(member -> start(member, version, further));
        members.forEach(MemberProcess::awaitReady);
    }

    /** Stops a member gracefully, starts it, and waits until it is ready. */
    void restart(MemberProcess member, List<Path> version, String... further) {
        member.stop(true);
        start(member, version, further);
        member.awaitReady();
    }

    /** Starts one client of each version. */
    Clients startClients(String... clientOptions) throws IOException {
        clients.add(new MemberProcess("released-client", work));
        clients.add(new MemberProcess("current-client", work));
        Clients calls = new Clients(members, clients);
        calls.start(released, current(), clientOptions);
        return calls;
    }

    /** The query brings each member up to date first. */
    void assertLevel(int level) {
        for (MemberProcess member : members) {
            member.call("GET", "/ledger");
            assertThat(member.call("GET", "/actuator/raft").at("/format/level").asInt())
                    .as("see %s", member.log())
                    .isEqualTo(level);
        }
    }

    @Override
    public void close() {
        Stream.concat(clients.stream(), members.stream()).forEach(process -> process.stop(false));
    }
}
