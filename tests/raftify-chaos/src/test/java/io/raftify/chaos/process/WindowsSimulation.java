package io.raftify.chaos.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.chaos.process.SweepTrial.Scenario;
import io.raftify.node.StorageType;
import io.raftify.storage.file.LogOnDisk;
import io.raftify.storage.lmdb.LmdbBlockFileProvider;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Runs the file store and a repair of a Spring member under Windows' file rules: directories and read-only handles cannot be synced, open files block
 * deletion and renaming, and permissions cannot be set. Runs in a JVM with {@code iosweep.c} preloaded.
 */
final class WindowsSimulation {

    private WindowsSimulation() {}

    /** Takes the root directory. */
    public static void main(String[] arguments) throws IOException {
        Thread.currentThread().setUncaughtExceptionHandler(IoErrorSweep::abort);
        Path root = Path.of(arguments[0]);
        SweptDisk disk = new SweptDisk(root, 0);
        // Loads the native library and the JDK's sockets for the real platform.
        SocketChannel.open().close();
        new LmdbBlockFileProvider().create(root.resolve("unused.lmdb"), false).close();
        System.setProperty("os.name", "Windows 11");
        try (SweepTrial trial = new SweepTrial(StorageType.FILE, root, disk, 0, false)) {
            trial.writeTemplates();
        }
        for (Scenario scenario : Scenario.values()) {
            disk.reset();
            disk.applyWindowsRules();
            try (SweepTrial trial = new SweepTrial(StorageType.FILE, root, disk, 0, false)) {
                trial.run(scenario);
            }
        }
        disk.reset();
        disk.applyWindowsRules();
        try (SweptMember member = new SweptMember("n1", StorageType.FILE, disk.path, new ConcurrentHashMap<>())) {
            member.node.start();
            inspectionDoesNotBlockDeletion(member);
            blockedDeletionIsRetried(member);
        }
        disk.reset();
        disk.applyWindowsRules();
        SpringRepair.run(disk.path);
        System.out.println("Windows' file rules: nothing lost");
        Runtime.getRuntime().halt(0);
    }

    private static void inspectionDoesNotBlockDeletion(SweptMember member) throws IOException {
        member.write(SweepTrial.LARGE);
        try (LogOnDisk inspected = new LogOnDisk(member.directory)) {
            member.compact();
            member.write("after compaction");
            assertThat(member.directory.resolve("log/0000000000000001.log")).doesNotExist();
            assertThat(inspected.entry(1)).isNotNull();
        }
    }

    private static void blockedDeletionIsRetried(SweptMember member) throws IOException {
        Path file = member.directory.resolve("log/0000000000000002.log");
        member.write(SweepTrial.LARGE);
        try (RandomAccessFile otherProgram = new RandomAccessFile(file.toFile(), "r")) {
            member.compact();
            member.write("while deletion is blocked");
            assertThat(file).hasSize(otherProgram.length());
        }
        member.until("the deletion", () -> Files.notExists(file));
    }
}
