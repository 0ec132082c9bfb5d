package io.raftify.storage;

import io.raftify.internal.DataLayout;
import io.raftify.internal.TimedIds;
import io.raftify.node.FormatVersion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Arrays;
import java.util.Set;

/**
 * Says whose log it is: one text, as a record of the log and in {@code <data directory>/member.id} beside it. Without the
 * file, a log that was lost or deleted would look like that of a new member, and the member would forget what it
 * acknowledged and whom it voted for.
 */
record StoreIdentity(String text) {

    /** Of a directory that is used for the first time. */
    static StoreIdentity drawn(String clusterName, String nodeId) {
        return new StoreIdentity("# Belongs to the directory 'log' beside it. Delete neither without the other.\n"
                + "format=" + FormatVersion.WRITTEN + "\n"
                + "node-id=" + nodeId + "\n"
                + "cluster=" + clusterName + "\n"
                + "created=" + Instant.now() + "\n"
                + "disk-id=" + TimedIds.next() + "\n");
    }

    /** Tells this log from an earlier or later one of the same member. */
    String diskId() throws DamagedException {
        return field("disk-id");
    }

    String field(String name) throws DamagedException {
        return text.lines()
                .filter(line -> line.startsWith(name + "="))
                .map(line -> line.substring(name.length() + 1))
                .findFirst()
                .orElseThrow(() -> new DamagedException("it does not say its " + name));
    }

    /** @throws io.raftify.node.NodeStartException if the log is another member's, or of a format that is not known */
    void requireOf(Path dataDirectory, String clusterName, String nodeId) throws DamagedException {
        String refusal = FormatVersion.refusal(Long.parseLong(field("format")));
        if (refusal != null) {
            throw Failures.unknownFormat(dataDirectory, refusal);
        }
        if (!field("cluster").equals(clusterName) || !field("node-id").equals(nodeId)) {
            throw Failures.ofAnotherMember(dataDirectory, this, clusterName, nodeId);
        }
    }

    /** A new log may be begun only where none was. */
    static void requireNoFile(Path file) throws DamagedException {
        try {
            if (DurableFiles.exists(file)) {
                throw new DamagedException("it is gone or empty, though " + file + " says that this member had one");
            }
        } catch (IOException unknown) {
            throw new UncheckedIOException(unknown);
        }
    }

    /** The file must say the same. Written now if it is missing: the process ended before it was. */
    void match(Path file) throws IOException, DamagedException {
        if (!isIn(file)) {
            write(file);
        }
    }

    /** Whether the file is there; it must say the same. */
    boolean isIn(Path file) throws IOException, DamagedException {
        if (!DurableFiles.exists(file)) {
            return false;
        }
        if (!Arrays.equals(Files.readAllBytes(file), text.getBytes(StandardCharsets.UTF_8))) {
            throw new DamagedException("it has the disk id " + diskId() + ", and " + file
                    + " does not say the same: one of them was copied here, restored or changed");
        }
        return true;
    }

    /** Whole or not at all, also if power is lost. */
    private void write(Path file) throws IOException {
        Path written = file.resolveSibling(DataLayout.IDENTITY + DataLayout.NEW_SUFFIX);
        Files.deleteIfExists(written);
        try (FileChannel channel = FileChannel.open(
                written, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), OwnerOnly.file(written))) {
            ByteBuffer content = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
            while (content.hasRemaining()) {
                channel.write(content);
            }
            channel.force(true);
        }
        Files.move(written, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }
}
