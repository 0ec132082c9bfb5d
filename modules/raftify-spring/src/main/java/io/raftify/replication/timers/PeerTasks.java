package io.raftify.replication.timers;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.node.NodeStatus;
import io.raftify.node.PeerStatus;
import io.raftify.replication.hash.Sha256;
import io.raftify.replication.upgrade.Announced;
import io.raftify.replication.wire.AnnouncedTasks;
import io.raftify.replication.wire.Schedule;
import io.raftify.seam.InternalNode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Tells the other members which schedules this one declares and which effects it runs, and reads what they tell. Thread-safe. */
final class PeerTasks {

    private static final String PART = "tasks";

    /** Members hear from each other at least once a second. */
    private static final Duration SILENT = Duration.ofSeconds(2);

    private final InternalNode node;
    private final AnnouncedTasks schedules;
    private final Announced<Optional<AnnouncedTasks>> peers = new Announced<>(PART, PART, PeerTasks::parse);

    PeerTasks(InternalNode node, Map<String, Schedule> declared) {
        AnnouncedTasks.Builder own = AnnouncedTasks.newBuilder().setPresent(true);
        declared.forEach((task, schedule) -> own.addSchedules(hash(task, schedule)));
        this.node = node;
        this.schedules = own.build();
    }

    private static long hash(String task, Schedule schedule) {
        MessageDigest sha256 = Sha256.begin();
        sha256.update(schedule.toByteArray());
        return ByteBuffer.wrap(sha256.digest(task.getBytes(StandardCharsets.UTF_8)))
                .getLong();
    }

    private static long hash(String task) {
        return hash(task, Schedule.getDefaultInstance());
    }

    /** Announces the schedules, and that effects of these tasks may be running here. */
    void announce(Collection<String> running) {
        node.announce(
                PART,
                schedules.toBuilder()
                        .addAllRunning(running.stream().map(PeerTasks::hash).toList())
                        .build()
                        .toByteArray());
    }

    /** Null if this member has not heard from the peer. A peer without handlers announces nothing. */
    private @Nullable AnnouncedTasks of(PeerStatus peer) {
        Optional<AnnouncedTasks> announced = peers.hear(node, peer.nodeId());
        if (announced == null) {
            return peer.role() == null ? null : AnnouncedTasks.getDefaultInstance();
        }
        return announced.orElse(null);
    }

    private static Optional<AnnouncedTasks> parse(byte[] announced) {
        try {
            return Optional.of(AnnouncedTasks.parseFrom(announced));
        } catch (InvalidProtocolBufferException unreadable) {
            return Optional.empty();
        }
    }

    /** The peers, by what is known of one schedule. */
    record Opinions(List<String> declaring, List<String> lacking, List<String> unheard) {}

    Opinions about(String task, Schedule schedule) {
        long hash = hash(task, schedule);
        Opinions opinions = new Opinions(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        for (PeerStatus peer : node.status().peers()) {
            AnnouncedTasks announced = of(peer);
            if (announced == null) {
                opinions.unheard().add(peer.nodeId());
            } else if (announced.getSchedulesList().contains(hash)) {
                opinions.declaring().add(peer.nodeId());
            } else {
                opinions.lacking().add(peer.nodeId());
            }
        }
        return opinions;
    }

    /** Whether a former leader that can be reached is still finishing effects of the task. */
    boolean isRunningElsewhere(String task, NodeStatus status) {
        for (PeerStatus peer : status.peers()) {
            Duration silence = peer.lastHeard();
            AnnouncedTasks announced =
                    peer.connected() && silence != null && silence.compareTo(SILENT) < 0 ? of(peer) : null;
            if (announced != null && announced.getRunningList().contains(hash(task))) {
                return true;
            }
        }
        return false;
    }
}
