package io.raftify.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.util.SortedMap;

/** Files at the backup location. Names are relative to it, with {@code /} as separator. Thread-safe. */
interface BackupStore extends AutoCloseable {

    int MAX_LISTED = 100_000;

    /** Writes a file's bytes, without closing the stream. */
    @FunctionalInterface
    interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    /** The file appears only when it is complete and durable. A failure leaves nothing, as far as the store is reachable. */
    void write(String name, Content content) throws IOException;

    /** Throws {@link java.nio.file.NoSuchFileException} if the file does not exist. */
    void read(String name, OutputStream out) throws IOException;

    /** The complete files in a directory and its subdirectories, with their sizes. */
    SortedMap<String, Long> list(String directory) throws IOException;

    /** Does nothing if the file does not exist. */
    void delete(String name) throws IOException;

    /** Removes what killed writers left in a directory. A write in progress there fails. */
    void discardIncomplete(String directory) throws IOException;

    @Override
    default void close() {}

    static void requireListable(int files, String directory) throws IOException {
        if (files > MAX_LISTED) {
            throw new IOException(directory + " holds more than " + MAX_LISTED + " files. Delete some");
        }
    }
}
