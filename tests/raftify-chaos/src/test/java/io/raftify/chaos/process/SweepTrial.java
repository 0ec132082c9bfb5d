package io.raftify.chaos.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.node.ClusterChange;
import io.raftify.node.RaftException;
import io.raftify.storage.MemberStore;
import io.raftify.transport.MemberTransport.InboundHandler;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.apache.commons.io.FileUtils;

/** One run of a scenario with one injected failure, followed by a restart on a healthy disk. */
final class SweepTrial implements AutoCloseable {

    enum Scenario {
        FIRST_START,
        RESTART,
        APPEND,
        SNAPSHOT,
        COMPACTION,
        ERASURE,
        LOG_PURGE,
        INSTALLATION,
        SENDING_A_SNAPSHOT,
        BACKUP,
        RECOVERY
    }

    /** Fills a log file. */
    static final String LARGE = "large" + " ".repeat(260 << 10);

    /** What the templates hold. Only the first line has reached the learner. */
    private static final List<String> TEMPLATE_LINES = List.of("a", "b", "c");

    private final String store;
    private final Path templates;
    private final SweptDisk disk;
    private final int operation;
    private final boolean persistent;
    private final Map<String, InboundHandler> network = new ConcurrentHashMap<>();
    private final List<SweptMember> members = new ArrayList<>();
    private final List<String> acknowledged = new ArrayList<>();
    private final List<String> uncertain = new ArrayList<>();

    private interface Step {
        void run() throws IOException;
    }

    /** Creates a trial that fails the given operation, or none if that is 0. */
    SweepTrial(String store, Path templates, SweptDisk disk, int operation, boolean persistent) {
        this.store = store;
        this.templates = templates;
        this.disk = disk;
        this.operation = operation;
        this.persistent = persistent;
    }

    /** Writes the directories that trials begin with: a sole voter, a learner that needs a snapshot, and a backup. */
    void writeTemplates() throws IOException {
        SweptMember leader = start("n1", templates.resolve("n1"));
        leader.write("a");
        SweptMember learner = start("n2", templates.resolve("n2"));
        leader.result(leader.node.change(
                ClusterChange.addLearner("n2", SweptMember.ADDRESSES.get("n2")), SweptMember.DEADLINE));
        learner.until(
                "the learner",
                () -> learner.node.status().appliedIndex()
                        == leader.node.status().lastIndex());
        learner.compact();
        learner.close();
        leader.write("b");
        leader.compact();
        leader.write("c");
        leader.close();
        SweptMember source = start("n1", copy("n1", disk.healthy));
        source.until("the replay", () -> source.ledger.lines().equals(TEMPLATE_LINES));
        source.compact();
        ByteArrayOutputStream zip = new ByteArrayOutputStream();
        source.node.backUp(zip);
        unzip(zip.toByteArray(), templates.resolve("backup"));
    }

    void run(Scenario scenario) throws IOException {
        if (scenario != Scenario.FIRST_START) {
            acknowledged.addAll(TEMPLATE_LINES);
        }
        switch (scenario) {
            case FIRST_START -> failing(() -> write(start("n1", disk.path), "d"));
            case RESTART -> {
                copy("n1", disk.path);
                failing(() -> write(start("n1", disk.path), "d"));
            }
            case APPEND -> append(running(disk.path));
            case SNAPSHOT -> snapshot(running(disk.path));
            case COMPACTION -> compaction(running(disk.path));
            case ERASURE -> erasure(running(disk.path));
            case LOG_PURGE -> logPurge(running(disk.path));
            case INSTALLATION -> installation(disk.healthy, disk.path);
            case SENDING_A_SNAPSHOT -> installation(disk.path, disk.healthy);
            case BACKUP -> backup(running(disk.path));
            case RECOVERY -> {
                copy("backup", disk.path);
                failing(() -> write(recovered(start("n1", disk.path)), "d"));
            }
        }
        close();
        disk.heal();
        SweptMember restarted = start("n1", scenario == Scenario.INSTALLATION ? disk.healthy : disk.path);
        if (Files.exists(disk.path.resolve("restored.txt"))) {
            recovered(restarted);
        }
        write(restarted, "after the restart");
        if (scenario == Scenario.INSTALLATION) {
            catchUp(start("n2", disk.path), restarted);
        }
        if (scenario == Scenario.ERASURE || scenario == Scenario.LOG_PURGE) {
            requireOneCopy();
        }
        // The marker only helps to detect damage, and is written again with every frame.
        assertThat(disk.retriedSync()).as("file whose failed sync was retried").isIn("", "/log/synced");
    }

    private void append(SweptMember member) throws IOException {
        failing(() -> {
            write(member, LARGE);
            write(member, "e");
            write(member, "f");
        });
    }

    private void snapshot(SweptMember member) throws IOException {
        long before = member.node.status().snapshotIndex();
        if (!failing(() -> member.until("the merge", member.snapshot())) && !member.failed()) {
            assertThat(member.node.status().snapshotIndex()).isEqualTo(before);
        }
        if (!persistent) {
            // If a failed snapshot passed for written, this removes the only other copy of its commands.
            assertThat(tolerating(member::compact) || member.failed())
                    .as("snapshots work again, or the member has stopped")
                    .isTrue();
        }
    }

    private void compaction(SweptMember member) throws IOException {
        write(member, LARGE);
        write(member, "e");
        member.result(member.node.snapshot());
        failing(() -> {
            member.compact();
            write(member, "f");
        });
    }

    /** Runs {@code raftify compact}, which copies the table file and the log. */
    private void erasure(SweptMember member) throws IOException {
        member.result(member.node.change(ClusterChange.remove("n2"), SweptMember.DEADLINE));
        List<Path> before = filesWithRows();
        failing(() -> {
            member.result(member.node.compact(SweptMember.DEADLINE));
            assertThat(filesWithRows().stream().filter(before::contains))
                    .as("old files after a compaction that reported success")
                    .isEmpty();
            write(member, "f");
        });
        if (!persistent) {
            assertThat(tolerating(() -> member.result(member.node.compact(SweptMember.DEADLINE))) || member.failed())
                    .as("compaction works again, or the member has stopped")
                    .isTrue();
        }
    }

    /** The one step of {@link #erasure} that differs between the stores. */
    private void logPurge(SweptMember member) throws IOException {
        MemberStore.Purge purge = member.store().beginPurge();
        write(member, "e");
        member.compact();
        write(member, "f");
        failing(purge::finish);
        tolerating(() -> write(member, "g"));
    }

    /** Unlike {@link Files#list}, this does not throw when the injected failure hits it. */
    private List<Path> filesIn(String directory, String pattern) {
        String[] names = disk.path.resolve(directory).toFile().list();
        return Stream.of(names == null ? new String[0] : names)
                .filter(name -> name.matches(pattern))
                .map(name -> Path.of(directory, name))
                .toList();
    }

    private List<Path> filesWithRows() {
        return Stream.of(filesIn("tables", ".*"), filesIn("snapshots", "snapshot_.*"), filesIn("log", ".*\\.log"))
                .flatMap(List::stream)
                .toList();
    }

    private void requireOneCopy() {
        assertThat(filesIn("tables", ".*")).as("table files").hasSizeLessThan(2);
        assertThat(filesIn("log", ".*\\.new.*")).as("copies of the log").isEmpty();
    }

    private void installation(Path leaderDirectory, Path learnerDirectory) throws IOException {
        SweptMember leader = running(leaderDirectory);
        InboundHandler held = network.remove("n1"); // Until the learner has started.
        SweptMember learner = start("n2", copy("n2", learnerDirectory));
        failing(() -> {
            network.put("n1", held);
            catchUp(learner, leader);
        });
        SweptMember healthy = leaderDirectory.equals(disk.healthy) ? leader : learner;
        assertThat(healthy.node.status().failure())
                .as("failure of the member with a healthy disk")
                .isNull();
    }

    private void catchUp(SweptMember learner, SweptMember leader) throws IOException {
        long index = leader.node.status().appliedIndex();
        learner.until(
                "the learner to catch up", () -> learner.node.status().appliedIndex() >= index || leader.failed());
        if (!leader.failed()) {
            requireAcknowledged(learner);
        }
    }

    private void backup(SweptMember member) throws IOException {
        member.result(member.node.snapshot());
        ByteArrayOutputStream zip = new ByteArrayOutputStream();
        if (failing(() -> member.node.backUp(zip))) {
            member.close();
            unzip(zip.toByteArray(), disk.healthy);
            requireAcknowledged(start("n1", disk.healthy));
        }
    }

    private static SweptMember recovered(SweptMember member) throws IOException {
        member.result(member.node.recover());
        return member;
    }

    /** Runs the step with the failure armed, and returns whether it succeeded. */
    private boolean failing(Step step) throws IOException {
        disk.fail(operation, persistent);
        boolean succeeded = tolerating(step);
        if (disk.failed().isEmpty()) {
            disk.heal();
        }
        return succeeded;
    }

    private boolean tolerating(Step step) throws IOException {
        try {
            step.run();
            return true;
        } catch (IOException | RaftException reported) {
            if (disk.failed().isEmpty()) {
                throw reported;
            }
            return false;
        }
    }

    private void write(SweptMember member, String line) throws IOException {
        uncertain.add(line.strip());
        member.write(line);
        uncertain.remove(line.strip());
        acknowledged.add(line.strip());
        requireAcknowledged(member);
    }

    private void requireAcknowledged(SweptMember member) throws IOException {
        assertThat(member.lines().stream()
                        .filter(line -> !uncertain.contains(line))
                        .toList())
                .as("acknowledged commands")
                .isEqualTo(acknowledged);
    }

    private SweptMember running(Path directory) throws IOException {
        SweptMember member = start("n1", copy("n1", directory));
        write(member, "d");
        return member;
    }

    private SweptMember start(String nodeId, Path directory) {
        SweptMember member = new SweptMember(nodeId, store, directory, network);
        members.add(member);
        member.node.start();
        return member;
    }

    private Path copy(String template, Path target) throws IOException {
        FileUtils.copyDirectory(templates.resolve(template).toFile(), target.toFile());
        return target;
    }

    private static void unzip(byte[] backup, Path target) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(backup))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = target.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
    }

    @Override
    public void close() {
        members.forEach(SweptMember::close);
        members.clear();
    }
}
