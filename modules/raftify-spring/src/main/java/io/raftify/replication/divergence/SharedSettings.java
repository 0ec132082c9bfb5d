package io.raftify.replication.divergence;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.internal.DataLayout;
import io.raftify.node.NodeStatus;
import io.raftify.node.RaftNodeListener;
import io.raftify.node.Role;
import io.raftify.replication.analysis.Setting;
import io.raftify.replication.hash.Sha256;
import io.raftify.replication.wire.SettingsReport;
import io.raftify.seam.InternalNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a changed setting count as another build. A setting is <em>shared</em> once all members that run this code have announced the
 * same value, and changed while a member has another. Settings that always differ, such as a node id, never become shared. Thread-safe.
 */
public final class SharedSettings {

    private static final Logger log = LoggerFactory.getLogger(SharedSettings.class);

    private static final String PART = "settings";

    private final long code;
    private final @Nullable Path file;

    /** Hashes in the order of their names, like the next field. */
    private final Map<String, Integer> own = new TreeMap<>();

    private final Map<String, Integer> shared = new TreeMap<>();

    /** The names of the settings whose hashes change with their values. */
    private final List<String> visible;

    /** The settings that the log has named as differing between members. */
    private final Set<String> differing = new HashSet<>();

    /** What the file held at the start. */
    private final SettingsReport stored;

    private volatile long build;
    private volatile boolean fixed;
    private volatile @Nullable String warning;
    private boolean unsaved;

    /**
     * @param code identifies the build without its settings
     * @param settings those that commands read
     * @param directory null if nothing is stored
     */
    public SharedSettings(long code, List<Setting> settings, @Nullable Path directory) {
        this.code = code;
        this.file = directory == null || settings.isEmpty() ? null : directory.resolve(DataLayout.SHARED_SETTINGS);
        settings.forEach(setting -> own.put(setting.name(), hash(setting.name() + "=" + setting.value())));
        visible =
                settings.stream().filter(Setting::isVisible).map(Setting::name).toList();
        stored = read(file);
        merge(stored);
        build = identity(code, shared);
    }

    private static SettingsReport read(@Nullable Path file) {
        try {
            if (file != null && Files.exists(file)) {
                return SettingsReport.parseFrom(Files.readAllBytes(file));
            }
        } catch (IOException unreadable) {
            log.warn("{} cannot be read, so the shared settings are taken from the peers", file, unreadable);
        }
        return SettingsReport.getDefaultInstance();
    }

    /** Identifies the code and the changed settings. It can change until {@link #fix()}, on a member that had no record of them. */
    public long build() {
        return build;
    }

    /**
     * The build that this member's settings give with another id of the code. It is 0 if a changed setting could go unnoticed, because
     * the member has not stored the shared settings of that code.
     */
    public long buildWith(long otherCode) {
        return own.isEmpty() || stored.getCode() == otherCode ? identity(otherCode, stored.getSharedMap()) : 0;
    }

    /** The first command is about to be applied. */
    public void fix() {
        if (!fixed) {
            synchronized (this) {
                fixed = true;
            }
        }
    }

    /**
     * Starts the exchange with the peers. Call once, before the member starts.
     *
     * @param changed runs after {@link #build()} has changed, and before any command
     */
    synchronized void start(InternalNode member, Runnable changed) {
        if (own.isEmpty()) {
            return;
        }
        if (!visible.isEmpty()) {
            log.info("Commands read these settings, so a change of one counts as another build: {}", visible);
        }
        logChanges();
        announce(member);
        member.addWarning("checkSkipped", () -> warning);
        member.addListener(new RaftNodeListener() {
            @Override
            public void announced(String peer) {
                hear(member, member.status(), changed);
            }

            @Override
            public void membersChanged(Set<String> voters, Set<String> learners) {
                hear(member, member.status(), changed);
            }
        });
    }

    private synchronized void hear(InternalNode member, NodeStatus status, Runnable changed) {
        if (status.role() == Role.STOPPED || status.role() == Role.FAILED) {
            // It knows no peers, and a repair may be moving its files.
            return;
        }
        List<SettingsReport> reports = new ArrayList<>();
        status.peers().forEach(peer -> reports.add(parse(member.announced(peer.nodeId(), PART))));
        Map<String, Integer> before = Map.copyOf(shared);
        reports.forEach(this::merge);
        own.forEach((name, value) -> {
            Predicate<SettingsReport> agrees = report ->
                    report.getCode() == code && value.equals(report.getOwnMap().get(name));
            if (!reports.isEmpty() && reports.stream().allMatch(agrees)) {
                shared.putIfAbsent(name, value);
            }
        });
        reports.forEach(this::logDifferences);
        if (!shared.equals(before)) {
            unsaved = true;
            announce(member);
            adopt(identity(code, shared), changed);
        }
        if (file != null && !shared.isEmpty() && (unsaved || !Files.exists(file))) {
            save(file);
        }
    }

    private void logDifferences(SettingsReport peer) {
        if (peer.getCode() != code) {
            return;
        }
        own.forEach((name, value) -> {
            if (!shared.containsKey(name) && peer.getOwnOrDefault(name, value) != value && differing.add(name)) {
                log.warn(
                        "Commands read the setting {}, which has always differed between the members that run this code. It does not"
                                + " count as a part of the build, so members can diverge. If it affects the state or a result, give"
                                + " every member the same value, and change raftify.deployment.revision in that deployment.",
                        name);
            }
        });
    }

    private void adopt(long identity, Runnable changed) {
        if (identity == build) {
            return;
        }
        if (fixed) {
            warning = "This member does not count as another build although "
                    + changedSettings(shared).keySet()
                    + " changed, because it applied commands before it learned their earlier values. Restart it.";
            log.warn("{}", warning);
        } else {
            build = identity;
            logChanges();
            changed.run();
        }
    }

    /** Members that recorded different values for a setting end with the same one. */
    private void merge(SettingsReport report) {
        if (report.getCode() == code) {
            report.getSharedMap().forEach((name, value) -> shared.merge(name, value, Math::min));
        }
    }

    private static SettingsReport parse(byte @Nullable [] announced) {
        try {
            return SettingsReport.parseFrom(announced == null ? new byte[0] : announced);
        } catch (InvalidProtocolBufferException unreadable) {
            return SettingsReport.getDefaultInstance();
        }
    }

    private Map<String, Integer> changedSettings(Map<String, Integer> agreed) {
        Map<String, Integer> changed = new TreeMap<>(agreed);
        changed.entrySet().removeAll(own.entrySet());
        return changed;
    }

    /** Includes the earlier values, so that the displayed name of a build is no hash of one secret. */
    private long identity(long ofCode, Map<String, Integer> agreed) {
        Map<String, Integer> earlier = changedSettings(agreed);
        if (earlier.isEmpty()) {
            return ofCode;
        }
        List<Integer> current =
                earlier.keySet().stream().map(name -> own.getOrDefault(name, 0)).toList();
        return Math.max(1, Integer.toUnsignedLong(hash(ofCode + " " + earlier + current)));
    }

    private static int hash(String text) {
        return ByteBuffer.wrap(Sha256.begin().digest(text.getBytes(StandardCharsets.UTF_8)))
                .getInt();
    }

    private void logChanges() {
        if (build != code) {
            log.info(
                    "This member counts as another build than before, because these settings changed: {}. If they are meant to"
                            + " differ between members, change raftify.deployment.revision on all of them.",
                    changedSettings(shared).keySet());
        }
    }

    private SettingsReport.Builder report() {
        return SettingsReport.newBuilder().setCode(code).putAllShared(shared);
    }

    private void announce(InternalNode member) {
        try {
            member.announce(PART, report().putAllOwn(own).build().toByteArray());
        } catch (IllegalArgumentException tooLarge) {
            warning = "A changed setting may not count as another build: " + tooLarge.getMessage()
                    + " Announce less, or change raftify.deployment.revision with each setting.";
            log.warn("{}", warning);
        }
    }

    private void save(Path target) {
        Path temporary = target.resolveSibling(DataLayout.SHARED_SETTINGS + DataLayout.NEW_SUFFIX);
        try {
            Files.createDirectories(target.getParent());
            Files.write(temporary, report().build().toByteArray());
            Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
            unsaved = false;
        } catch (IOException failed) {
            log.debug("The shared settings could not be stored in {}, which is tried again", target, failed);
        }
    }
}
