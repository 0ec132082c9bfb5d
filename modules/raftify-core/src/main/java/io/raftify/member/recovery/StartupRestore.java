package io.raftify.member.recovery;

import io.raftify.internal.DataLayout;
import io.raftify.internal.FileAccess;
import io.raftify.internal.StartupWait;
import io.raftify.member.apply.SnapshotDirectory;
import io.raftify.member.apply.SnapshotFile;
import io.raftify.member.consensus.Consensus;
import io.raftify.member.peers.DiskIdentity;
import io.raftify.node.InvalidSettingException;
import io.raftify.node.NodeStartException;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.RaftNodeSettings;
import io.raftify.storage.DataDirectory;
import io.raftify.storage.DurableFiles;
import io.raftify.storage.MemberStore;
import io.raftify.storage.OwnerOnly;
import io.raftify.transport.MemberTransport;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link io.raftify.seam.InternalNode#restoreIfEmpty}. {@link DataLayout#PENDING_RESTORE} is the first entry of the data
 * directory and is deleted last, so the next start can undo or finish a restore that was killed.
 */
public final class StartupRestore {

    private static final Logger log = LoggerFactory.getLogger(StartupRestore.class);

    private static final String PROPERTY = "raftify.backup.restore";
    private static final Duration SURVEY_TIMEOUT = Duration.ofMinutes(5);
    private static final int RECOVERY_ATTEMPTS = 20;

    /** A member that has waited for its cluster keeps these through a restore, because its peers know it by that disk. */
    private static final Set<String> DISK =
            Set.of(DataLayout.IDENTITY, DataLayout.LOCK, DataLayout.LOG, DataLayout.NATIVE);

    private final RaftNodeSettings settings;
    private final Function<RaftNodeSettings, MemberStore> stores;
    private final Function<RaftNodeSettings, MemberTransport> transports;
    private final Consensus.Factory engine;
    private final Duration surveyTimeout;
    private volatile boolean joins;

    /** The backup from which this member is to begin a cluster. */
    private @Nullable String unpacked;

    public StartupRestore(
            RaftNodeSettings settings,
            Function<RaftNodeSettings, MemberStore> stores,
            Function<RaftNodeSettings, MemberTransport> transports,
            Consensus.Factory engine) {
        this(settings, stores, transports, engine, SURVEY_TIMEOUT);
    }

    StartupRestore(
            RaftNodeSettings settings,
            Function<RaftNodeSettings, MemberStore> stores,
            Function<RaftNodeSettings, MemberTransport> transports,
            Consensus.Factory engine,
            Duration surveyTimeout) {
        this.settings = settings;
        this.stores = stores;
        this.transports = transports;
        this.engine = engine;
        this.surveyTimeout = surveyTimeout;
    }

    /** A member that was told to restore and did not must never create an empty cluster. */
    public RaftNodeSettings effectiveSettings() {
        return joins ? settings.withJoin() : settings;
    }

    /** Call before the member starts. */
    public void prepare(String name, Consumer<OutputStream> download) {
        if (settings.dataDir() == null) {
            throw new InvalidSettingException(
                    PROPERTY, "A backup needs a data directory, but raftify.storage.type is 'memory'.");
        }
        try {
            String objection = restore(name, download);
            if (objection == null) {
                unpacked = name;
            } else {
                joins = settings.peers().size() > 1;
                log.warn(
                        "Member {} does not restore {}, because {}. Remove {} once all members have joined",
                        settings.nodeId(),
                        name,
                        objection,
                        PROPERTY);
            }
        } catch (IOException | UncheckedIOException failed) {
            throw notRestored(name, failed);
        }
    }

    /** Returns why the backup is not restored; null if it was unpacked. */
    private @Nullable String restore(String name, Consumer<OutputStream> download) throws IOException {
        // The transport holds the member's port, so a second process stops before it changes the directory.
        try (MemberTransport transport = transports.apply(settings)) {
            boolean pending = DurableFiles.exists(pending());
            boolean started = DurableFiles.exists(dataDir().resolve(DataLayout.LOG));
            boolean hasSnapshot = SnapshotFile.newest(dataDir().resolve(DataLayout.SNAPSHOTS)) != null;
            boolean hasNote = DurableFiles.exists(dataDir().resolve(DataLayout.RESTORED_NOTE));
            boolean resumed = pending && started && hasSnapshot && hasNote;
            if (resumed
                    && !Files.readString(pending().resolve(DataLayout.PENDING_BACKUP_NAME))
                            .equals(name)) {
                throw new IOException(dataDir() + " holds the unfinished restore of another backup."
                        + " Delete the data directories of all members");
            }
            boolean empty = started
                    ? !hasSnapshot && hasUnusedStore()
                    : pending || SnapshotDirectory.contents(dataDir()).isEmpty();
            if (!resumed && !empty) {
                DurableFiles.deleteTree(pending());
                return dataDir() + " is not empty";
            }
            String objection = settings.join()
                    ? "it has raftify.cluster.join=true"
                    : new RestoreSurvey(settings, name, transport).objection(surveyTimeout);
            if (!resumed && (pending || (started && objection == null))) {
                undo();
            }
            if (!resumed && objection == null) {
                fill(name, download);
            }
            return objection;
        }
    }

    private boolean hasUnusedStore() {
        try (MemberStore store = stores.apply(settings)) {
            return DiskIdentity.isUnused(store);
        } catch (NodeStartException unreadable) {
            // The start reports or repairs it.
            return false;
        }
    }

    private void fill(String name, Consumer<OutputStream> download) throws IOException {
        log.info("Member {} restores {}, since no member has data", settings.nodeId(), name);
        Files.createDirectories(pending(), OwnerOnly.directory(dataDir()));
        try {
            DurableFiles.sync(Files.writeString(pending().resolve(DataLayout.PENDING_BACKUP_NAME), name));
            DataDirectory.sync(pending());
            DataDirectory.sync(dataDir());
            DataDirectory.sync(dataDir().resolve(".."));
            Path archive = pending().resolve(DataLayout.PENDING_BACKUP);
            try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(archive))) {
                download.accept(out);
            }
            engine.unpack(archive, name, dataDir());
            Files.delete(archive);
        } catch (IOException | RuntimeException failed) {
            undo();
            throw notRestored(name, failed);
        }
    }

    /** The directory had no data before the restore began, and no member has run on it since. */
    private void undo() throws IOException {
        for (Path entry : SnapshotDirectory.contents(dataDir())) {
            if (!entry.equals(pending()) && !DISK.contains(String.valueOf(entry.getFileName()))) {
                DurableFiles.deleteTree(entry);
            }
        }
        DataDirectory.sync(dataDir());
        DurableFiles.deleteTree(pending());
    }

    /** Call when the member has started. Begins the new cluster, with the checks of {@link ForcedRecovery}. */
    public void finish(Supplier<CompletableFuture<Void>> recovery) {
        String name = unpacked;
        if (name == null) {
            return;
        }
        try {
            recover(recovery);
            DurableFiles.deleteTree(pending());
        } catch (IOException | CompletionException failed) {
            throw notRestored(name, failed);
        }
        if (Files.exists(dataDir().resolve(DataLayout.REHEARSAL_NOTE))) {
            log.info("Member {} has restored {} for a rehearsal", settings.nodeId(), name);
        } else {
            log.warn(
                    "Member {} has restored {}. Remove {} once all members have joined",
                    settings.nodeId(),
                    name,
                    PROPERTY);
        }
    }

    private static void recover(Supplier<CompletableFuture<Void>> recovery) {
        for (int attempt = 1; ; attempt++) {
            try {
                CompletableFuture<Void> recovered = recovery.get();
                StartupWait.required(recovered::isDone, SURVEY_TIMEOUT);
                recovered.join();
                return;
            } catch (CompletionException failed) {
                // A peer that is still starting does not answer the checks.
                if (attempt == RECOVERY_ATTEMPTS || !(failed.getCause() instanceof ProposalRejectedException)) {
                    throw failed;
                }
                StartupWait.pause(Duration.ofSeconds(1));
            }
        }
    }

    private RuntimeException notRestored(String name, Exception failure) {
        if (failure instanceof CancellationException shutdown) {
            return shutdown;
        }
        Throwable cause = failure instanceof UncheckedIOException || failure instanceof CompletionException
                ? Objects.requireNonNullElse(failure.getCause(), failure)
                : failure;
        // The message of a file system exception is only a path.
        String text = cause instanceof FileSystemException || cause.getMessage() == null
                ? cause.toString()
                : cause.getMessage();
        if (cause instanceof AccessDeniedException denied) {
            text = Objects.requireNonNullElse(
                    FileAccess.deniedToMember(dataDir()), FileAccess.explain(Path.of(denied.getFile()), text));
        }
        InvalidSettingException rejected = new InvalidSettingException(
                PROPERTY, "The backup " + name + " was not restored: " + text + (text.endsWith(".") ? "" : "."));
        rejected.addSuppressed(cause);
        return rejected;
    }

    private Path dataDir() {
        return Objects.requireNonNull(settings.dataDir());
    }

    private Path pending() {
        return dataDir().resolve(DataLayout.PENDING_RESTORE);
    }
}
