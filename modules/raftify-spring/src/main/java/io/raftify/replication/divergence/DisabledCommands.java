package io.raftify.replication.divergence;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.internal.DataLayout;
import io.raftify.node.NodeStatus;
import io.raftify.node.PeerStatus;
import io.raftify.node.Role;
import io.raftify.replication.wire.DisabledList;
import io.raftify.replication.wire.DisabledReport;
import io.raftify.seam.InternalNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The commands that are rejected because they made members diverge. The list only decides what is proposed, never how an entry is
 * applied, so members pass it on in their announcements. Thread-safe.
 */
public final class DisabledCommands {

    private static final Logger log = LoggerFactory.getLogger(DisabledCommands.class);

    private static final String PART = "disabled-commands";
    private static final String ACTION = " Deploy a fix to all members, or run 'raftify enable'";

    /** A total order, so that members which change the list at once end with the same one. */
    private static final Comparator<DisabledList> AGE = Comparator.comparingLong(DisabledList::getRevision)
            .thenComparingInt(DisabledList::getCommandsCount)
            .thenComparingLong(DisabledList::getBuild)
            .thenComparing(list -> new TreeMap<>(list.getCommandsMap()).toString());

    private @Nullable InternalNode member;
    private @Nullable Path file;
    private DisabledReport own = DisabledReport.getDefaultInstance();
    private boolean unsaved;

    /** By command, the fields that differed. */
    private volatile Map<String, String> inEffect = Map.of();

    /**
     * Reads the stored list and announces it. Call once, before the member starts.
     *
     * @param directory null if nothing is stored
     */
    synchronized void start(InternalNode member, long build, @Nullable Path directory) {
        this.member = member;
        file = directory == null ? null : directory.resolve(DataLayout.DISABLED_COMMANDS);
        own = DisabledReport.newBuilder().setBuild(build).setList(load()).build();

        inEffect = own.getList().getBuild() == build ? own.getList().getCommandsMap() : Map.of();
        member.addWarning("commandsDisabled", this::warning);
        announce();
    }

    synchronized void runs(long build) {
        own = own.toBuilder().setBuild(build).build();
        announce();
    }

    private DisabledList load() {
        try {
            if (file != null && Files.exists(file)) {
                return DisabledList.parseFrom(Files.readAllBytes(file));
            }
        } catch (IOException unreadable) {
            log.warn("{} cannot be read, so the disabled commands are taken from the peers", file, unreadable);
        }
        return DisabledList.getDefaultInstance();
    }

    /** Adopts a newer list from a peer, and finds out whether a member still runs its build. */
    synchronized void refresh(NodeStatus status) {
        if (status.role() == Role.STOPPED || status.role() == Role.FAILED) {
            // It knows no peers, and a repair may be moving its files.
            return;
        }
        List<DisabledReport> reports = reports(status.peers());
        DisabledList newest =
                reports.stream().map(DisabledReport::getList).max(AGE).orElseThrow();
        if (!newest.equals(own.getList())) {
            adopt(newest);
        }
        boolean runs = reports.stream().anyMatch(report -> report.getBuild() == newest.getBuild());
        putInEffect(runs ? newest.getCommandsMap() : Map.of());
        // A repair moves the file aside.
        if (file != null && newest.getRevision() > 0 && (unsaved || !Files.exists(file))) {
            save(file);
        }
    }

    private List<DisabledReport> reports(List<PeerStatus> peers) {
        List<DisabledReport> reports = new ArrayList<>(List.of(own));
        for (PeerStatus peer : peers) {
            byte[] announced = member == null ? null : member.announced(peer.nodeId(), PART);
            try {
                reports.add(DisabledReport.parseFrom(announced == null ? new byte[0] : announced));
            } catch (InvalidProtocolBufferException unreadable) {
                reports.add(DisabledReport.getDefaultInstance());
            }
        }
        return reports;
    }

    public synchronized void disable(Collection<String> commands, Set<String> fields) {
        Map<String, String> all = new TreeMap<>(inEffect);
        commands.forEach(command -> all.put(command, fields.toString()));
        change(all);
    }

    /** Returns whether any command was disabled. */
    public synchronized boolean enableAll() {
        if (inEffect.isEmpty()) {
            return false;
        }
        change(Map.of());
        return true;
    }

    private void change(Map<String, String> commands) {
        putInEffect(Map.copyOf(commands));
        adopt(DisabledList.newBuilder()
                .setRevision(own.getList().getRevision() + 1)
                .setBuild(own.getBuild())
                .putAllCommands(commands)
                .build());
    }

    private void adopt(DisabledList list) {
        own = own.toBuilder().setList(list).build();
        announce();
        if (file != null) {
            save(file);
        }
    }

    private void putInEffect(Map<String, String> commands) {
        if (commands.equals(inEffect)) {
            return;
        }
        inEffect = commands;
        if (commands.isEmpty()) {
            log.info("No command is disabled any more");
        } else {
            log.error("{}", warning());
        }
    }

    private void announce() {
        try {
            if (member != null) {
                member.announce(PART, own.toByteArray());
            }
        } catch (IllegalArgumentException tooLarge) {
            log.warn("The disabled commands are not passed on: {} Announce less.", tooLarge.getMessage());
        }
    }

    /** If the file is lost on every member, the command diverges once more and is disabled again. */
    private void save(Path target) {
        Path temporary = target.resolveSibling(DataLayout.DISABLED_COMMANDS + DataLayout.NEW_SUFFIX);
        try {
            Files.createDirectories(target.getParent());
            Files.write(temporary, own.getList().toByteArray());
            Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
            unsaved = false;
        } catch (IOException failed) {
            if (!unsaved) {
                log.warn("The disabled commands could not be stored in {}, which is tried again", target, failed);
            }
            unsaved = true;
        }
    }

    public boolean isEmpty() {
        return inEffect.isEmpty();
    }

    /** Why the command must not be proposed and what to do, without a final period; null if it may be. */
    public @Nullable String rejection(String command) {
        String fields = inEffect.get(command);
        return fields == null
                ? null
                : "the command '" + command + "' is disabled, because the members had different values in " + fields
                        + " after it ran. It is probably not deterministic. An earlier call with the same idempotency key"
                        + " may have been applied." + ACTION;
    }

    private @Nullable String warning() {
        Map<String, String> commands = inEffect;
        return commands.isEmpty()
                ? null
                : "The commands " + new TreeSet<>(commands.keySet()) + " are disabled, because the members had"
                        + " different values in " + String.join(", ", new TreeSet<>(commands.values()))
                        + " after they ran. At least one is probably not deterministic." + ACTION + ".";
    }
}
