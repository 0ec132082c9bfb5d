package io.raftify.benchmarks.clients;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Reads Linux's counter of a block device, which includes other programs' writes. That of a process counts whole folios instead. */
final class DeviceWrites {

    private static final int SECTORS_WRITTEN = 6;
    private static final int SECTOR_BYTES = 512;

    private DeviceWrites() {}

    /** Flushes the directory's file system, and returns the bytes written to its device so far; NaN if it has no counter. */
    static double bytes(Path directory) throws IOException, InterruptedException {
        Path devices = Path.of("/sys/dev/block");
        if (!Files.isDirectory(devices)) {
            return Double.NaN;
        }
        long device = (Long) Files.getAttribute(directory, "unix:dev");
        long major = (device >> 8) & 0xfff;
        long minor = (device & 0xff) | ((device >> 12) & 0xfff00);
        Path counters = devices.resolve(major + ":" + minor).resolve("stat");
        if (!Files.exists(counters)) {
            return Double.NaN;
        }
        Process sync = new ProcessBuilder("sync", "-f", directory.toString())
                .inheritIO()
                .start();
        if (!sync.waitFor(1, TimeUnit.MINUTES) || sync.exitValue() != 0) {
            throw new IOException("'sync -f " + directory + "' failed or took over a minute. Use another --work.");
        }
        return Double.parseDouble(Files.readString(counters).strip().split(" +", -1)[SECTORS_WRITTEN]) * SECTOR_BYTES;
    }
}
