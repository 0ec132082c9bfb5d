package io.raftify.chaos.process;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.apache.commons.io.FileUtils;

/** A directory whose file operations the preloaded {@code iosweep.c} counts and fails. */
final class SweptDisk {

    static final int COUNT = 10;
    static final int RECORD_BYTES = 1024;

    private static final int FAIL_AT = 0;
    private static final int PERSISTENT = 4;
    private static final int WINDOWS = 12;
    private static final int TEXT_BYTES = 252;
    private static final int FAILED = 16;
    private static final int RETRIED = FAILED + TEXT_BYTES;

    final Path path;

    /** For the files of a trial that are not to fail. */
    final Path healthy;

    private final ByteBuffer control;

    SweptDisk(Path root, int number) throws IOException {
        this.path = root.resolve("disk" + number);
        this.healthy = root.resolve("healthy" + number);
        try (FileChannel file =
                FileChannel.open(root.resolve("control"), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            this.control = file.map(FileChannel.MapMode.READ_WRITE, (long) number * RECORD_BYTES, RECORD_BYTES)
                    .order(ByteOrder.nativeOrder());
        }
    }

    void reset() throws IOException {
        control.put(0, new byte[RECORD_BYTES]);
        FileUtils.deleteDirectory(path.toFile());
        FileUtils.deleteDirectory(healthy.toFile());
    }

    /** Fails the given operation, counted from now, and all later ones if {@code persistent}. */
    void fail(int operation, boolean persistent) {
        control.putInt(PERSISTENT, persistent ? 1 : 0).putInt(FAIL_AT, operation);
    }

    void heal() {
        control.putInt(FAIL_AT, 0);
    }

    void applyWindowsRules() {
        control.putInt(WINDOWS, 1);
    }

    /** The first operation that was failed; empty if none was. */
    String failed() {
        return text(FAILED);
    }

    /** A file whose failed sync was retried without writing it again; empty if there is none. */
    String retriedSync() {
        return text(RETRIED);
    }

    private String text(int offset) {
        StringBuilder text = new StringBuilder();
        for (int at = offset; control.get(at) != 0; at++) {
            text.append((char) control.get(at));
        }
        return text.toString();
    }
}
