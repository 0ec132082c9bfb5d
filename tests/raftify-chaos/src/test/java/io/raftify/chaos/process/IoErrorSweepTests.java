package io.raftify.chaos.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.testing.Processes;
import io.raftify.testing.QuickStart;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Runs {@link IoErrorSweep} and {@link WindowsSimulation}. {@code -Dchaos.sweep=APPEND} selects scenarios by pattern.
 *
 * <p>The sweep needs Linux and {@code gcc}. It repeats a scenario, and each time fails another file operation with {@code EIO}. It then
 * restarts the member, and checks that no answered command is lost.
 *
 * <p>For the stores {@code file} and {@code lmdb}, the scenarios are startup, appends, snapshots, compaction, sending and installing a
 * snapshot, backup, recovery and erasure. For {@code rocksdb}, they are startup, appends and compaction. The sweep does not cover
 * {@code fstat}, file locks, power loss, or reads through {@code mmap} or stdio.
 */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
@EnabledOnOs(OS.LINUX)
class IoErrorSweepTests {

    @TempDir
    Path directory;

    @Test
    void fileStoreLosesNothingWhenAnyOperationFails() throws Exception {
        assertThat(sweep("file", ".*")).contains("nothing lost");
    }

    @Test
    void lmdbLosesNothingWhenAnyOperationFails() throws Exception {
        // Without tables, LOG_PURGE is all that ERASURE would add to the file store's run.
        assertThat(sweep("lmdb", "(?!ERASURE).*")).contains("nothing lost");
    }

    @Test
    void rocksDbLosesNothingWhenAnyOperationFails() throws Exception {
        // The other scenarios mostly repeat operations on snapshots, which are the same for every store.
        assertThat(sweep("rocksdb", "FIRST_START|RESTART|APPEND|COMPACTION")).contains("nothing lost");
    }

    @Test
    void windowsFileRulesStopNoMember() throws Exception {
        assertThat(run(WindowsSimulation.class)).contains("nothing lost");
    }

    private String sweep(String store, String scenarios) throws Exception {
        return run(IoErrorSweep.class, store, System.getProperty("chaos.sweep", scenarios));
    }

    private String run(Class<?> main, String... arguments) throws Exception {
        ProcessRounds.need("the I/O error sweep", PreloadedLibrary.missing());
        Path root = directory.toRealPath();
        Files.write(root.resolve("control"), new byte[SweptDisk.COUNT * SweptDisk.RECORD_BYTES]);
        List<String> options = QuickStart.options("-Xms768m", "-Xmx768m", "-Djava.io.tmpdir=" + root);
        ProcessBuilder builder = Processes.java(options, main, List.of(root));
        builder.command().addAll(List.of(arguments));
        builder.environment().put(PreloadedLibrary.VARIABLE, PreloadedLibrary.compile("iosweep", root));
        builder.environment().put("IO_SWEEP_ROOT", root.toString());
        Processes.Exited sweep = Processes.run(builder, Duration.ofMinutes(15));
        System.out.print(sweep.output());
        return sweep.successfully();
    }
}
