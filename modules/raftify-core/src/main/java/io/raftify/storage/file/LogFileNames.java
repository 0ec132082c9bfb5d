package io.raftify.storage.file;

import io.raftify.internal.DataLayout;
import io.raftify.storage.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Names log files: 16 digits and {@code .log}. Other files in the directory are never changed. */
final class LogFileNames {

    private static final int DIGITS = 16;

    private LogFileNames() {}

    /** Returns the log files in a directory, oldest first. */
    static List<Path> in(Path directory) throws IOException {
        return DurableFiles.list(directory).stream()
                .filter(LogFileNames::isLogFile)
                .sorted(Comparator.comparingLong(LogFileNames::number))
                .toList();
    }

    /** Returns the next name. It keeps the script of the digits because preview 2 sorts names as text. */
    static String after(@Nullable Path previous) {
        char zero = previous == null ? '0' : name(previous).charAt(0);
        StringBuilder next = new StringBuilder();
        String.format(Locale.ROOT, "%016d", previous == null ? 1 : number(previous) + 1)
                .chars()
                .forEach(digit -> next.append((char) (zero + digit - '0')));
        return next + DataLayout.LOG_FILE_SUFFIX;
    }

    /**
     * Finds a file of another name in which the log continues. Preview 2 appended to any {@code *.log}.
     *
     * @param lastFrame the last frame in the regular files; 0 if there is none
     */
    static @Nullable Path misnamed(Path directory, long lastFrame) throws IOException {
        for (Path file : DurableFiles.list(directory)) {
            if (name(file).endsWith(DataLayout.LOG_FILE_SUFFIX)
                    && !isLogFile(file)
                    && Files.isRegularFile(file)
                    && Files.isReadable(file)) {
                try (InputStream in = Files.newInputStream(file)) {
                    long first = Frame.headerNumber(ByteBuffer.wrap(in.readNBytes(Frame.HEADER)), 0);
                    if (first > 0 && (lastFrame == 0 || first == lastFrame + 1)) {
                        return file;
                    }
                }
            }
        }
        return null;
    }

    private static boolean isLogFile(Path file) {
        return DataLayout.LOG_FILE.matcher(name(file)).matches();
    }

    private static long number(Path file) {
        return Long.parseLong(name(file).substring(0, DIGITS));
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName());
    }
}
