package io.raftify.cli.migration;

import io.raftify.engine.MemberFiles;
import io.raftify.internal.DataLayout;
import io.raftify.member.apply.SnapshotFile;
import io.raftify.node.StorageType;
import io.raftify.storage.DataDirectory;
import io.raftify.storage.MemberStoreProvider;
import io.raftify.storage.OwnerOnly;
import io.raftify.storage.StoreReader;
import io.raftify.storage.StoredType;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Copies one data directory: the store, the newest snapshot and every other file. The source is only read. */
public final class Migration {

    private static final int BUFFER_BYTES = 1 << 16;

    private final MemberStoreProvider provider;
    private final Progress progress;

    /**
     * A completed migration.
     *
     * @param snapshotIndex 0 if there is no snapshot
     */
    public record Result(
            String nodeId, String cluster, String from, String to, long entries, long lastIndex, long snapshotIndex) {}

    public Migration(MemberStoreProvider provider, Progress progress) {
        this.provider = provider;
        this.progress = progress;
    }

    /** The stores that a directory can be converted to, by name. */
    public static Map<String, MemberStoreProvider> providers() {
        Map<String, MemberStoreProvider> providers = new TreeMap<>();
        ServiceLoader.load(MemberStoreProvider.class).forEach(provider -> providers.put(provider.name(), provider));
        providers.remove(StorageType.MEMORY);
        return providers;
    }

    public Result run(Path oldDirectory, Source.Opener opener, Path newDirectory) throws IOException {
        if (Stream.of(DataLayout.LOG, DataLayout.IDENTITY, StoredType.INCOMPLETE_MIGRATION)
                .map(oldDirectory::resolve)
                .noneMatch(Files::exists)) {
            throw new MigrationException(
                    oldDirectory + " holds no log. Pass the member's raftify.data-dir. An unpacked backup"
                            + " needs no migration: it starts with any store type.");
        }
        Path from = oldDirectory.toRealPath();
        Path to = Destination.check(newDirectory, from);
        try (Closeable unused = MemberLock.forReading(from)) {
            progress.step("Checking " + from);
            Source source = opener.open(from);
            try (StoreReader store = source.store();
                    Destination destination = Destination.open(to, from)) {
                StoreCopy log = new StoreCopy(source, provider, progress);
                progress.step("Copying " + log.entries() + " log entries");
                log.write(destination.staging());
                progress.step("Copying the snapshot and other files");
                copyFiles(from, source, destination.staging());
                progress.step("Verifying the copy");
                try (StoreReader copy = Source.current(destination.staging()).store()) {
                    log.verify(copy);
                }
                MemberFiles.Snapshot snapshot = new MemberFiles(destination.staging()).snapshot();
                destination.commit();
                return new Result(
                        source.nodeId(),
                        source.cluster(),
                        source.type(),
                        provider.name(),
                        log.entries(),
                        store.bounds().last(),
                        snapshot == null ? 0 : snapshot.index());
            }
        }
    }

    private void copyFiles(Path from, Source source, Path to) throws IOException {
        for (String name : Destination.names(from)) {
            if (!name.equals(DataLayout.SNAPSHOTS) && !Destination.STORE_FILES.contains(name)) {
                copy(from.resolve(name), to, Files::copy);
            }
        }
        Path snapshot = SnapshotFile.newest(from.resolve(DataLayout.SNAPSHOTS));
        if (snapshot != null) {
            for (String name : Destination.names(snapshot)) {
                copy(
                        snapshot.resolve(name),
                        to.resolve(from.relativize(snapshot)),
                        name.equals(DataLayout.SNAPSHOT_STATE) ? source.state() : Files::copy);
            }
        }
    }

    /** Copies a file or a tree into a directory, and syncs it. */
    private void copy(Path file, Path directory, Source.StateCopy content) throws IOException {
        Destination.create(directory);
        Path target = directory.resolve(file.getFileName());
        if (Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
            Destination.create(target);
            for (String name : Destination.names(file)) {
                copy(file.resolve(name), target, content);
            }
            return;
        }
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new MigrationException(
                    file + " is a symbolic link or a special file. Remove it, or replace it with a regular file.");
        }
        try (FileChannel channel = FileChannel.open(
                target, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), OwnerOnly.file(target))) {
            OutputStream out = new BufferedOutputStream(
                    progress.counting(Channels.newOutputStream(channel), Files.size(file)), BUFFER_BYTES);
            content.write(file, out);
            out.flush();
            channel.force(true);
        }
        DataDirectory.sync(directory);
    }
}
