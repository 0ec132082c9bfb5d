package io.raftify.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.member.apply.DiskRoom;
import io.raftify.node.CommittedCommand;
import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StorageType;
import io.raftify.node.StoredSnapshot;
import io.raftify.storage.SmallDisk;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Values of 200 kB that are overwritten, on disks that hold a hundred of them: the state is small, the log is not. Needs the
 * right to mount small file systems, and is skipped without it.
 */
@EnabledOnOs(OS.LINUX)
class LogOnSmallDisksTest {

    private static final int DISK_MEGABYTES = 24;
    private static final long MIN_FREE = 8L << 20;
    private static final int VALUE_BYTES = 200_000;
    private static final int IN_FLIGHT = 8;
    private static final Duration DEADLINE = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private final Map<String, SmallDisk> disks = new LinkedHashMap<>();
    private final Map<String, Member> members = new LinkedHashMap<>();
    private final Map<String, PeerAddress> peers = new LinkedHashMap<>();

    private record Member(RaftNode node, Values values) {}

    String storageType() {
        return StorageType.FILE;
    }

    private void startMembers(int count) throws Exception {
        for (int port : FreePorts.find(count)) {
            peers.put("n" + (peers.size() + 1), new PeerAddress("127.0.0.1", port));
        }
        for (String name : peers.keySet()) {
            disks.put(name, SmallDisk.mount(directory.resolve(name), DISK_MEGABYTES));
        }
        peers.keySet().forEach(this::start);
    }

    private Member start(String name) {
        Values values = new Values();
        RaftNode node = RaftNode.create(
                RaftNodeSettings.builder()
                        .nodeId(name)
                        .peers(peers)
                        .dataDir(directory.resolve(name).resolve("data"))
                        .minFreeSpace(MIN_FREE)
                        .storageType(storageType())
                        .build(),
                values);
        node.start();
        Member member = new Member(node, values);
        members.put(name, member);
        return member;
    }

    private void stop(String name) {
        members.remove(name).node.close();
    }

    @AfterEach
    void stopAll() throws Exception {
        members.values().forEach(member -> member.node.close());
        for (SmallDisk disk : disks.values()) {
            disk.close();
        }
    }

    /** Overwrites the values of so many keys in turn. What was refused for want of room is tried again, as callers do. */
    private void overwrite(int keys, int times) throws Exception {
        RaftNode node = members.get("n1").node;
        Deque<Map.Entry<byte[], CompletableFuture<byte[]>>> inFlight = new ArrayDeque<>();
        long end = System.nanoTime() + DEADLINE.toNanos();
        for (int i = 0; i < times || !inFlight.isEmpty(); ) {
            if (i < times && inFlight.size() < IN_FLIGHT) {
                inFlight.add(proposed(node, Values.command(i % keys, i)));
                i++;
                continue;
            }
            Map.Entry<byte[], CompletableFuture<byte[]>> first = inFlight.remove();
            try {
                first.getValue().get(30, TimeUnit.SECONDS);
            } catch (ExecutionException failed) {
                if (System.nanoTime() - end > 0) {
                    throw failed;
                }
                Thread.sleep(1); // Refusals come at once.
                inFlight.add(proposed(node, first.getKey()));
            }
        }
    }

    private static Map.Entry<byte[], CompletableFuture<byte[]>> proposed(RaftNode node, byte[] command) {
        return Map.entry(command, node.propose(command, Duration.ofSeconds(20)));
    }

    private void awaitSameValues() {
        await().atMost(DEADLINE).until(() -> {
            List<Map<Integer, byte[]>> all =
                    members.values().stream().map(member -> member.values.get()).toList();
            return all.stream().allMatch(values -> same(values, all.get(0)));
        });
        members.forEach((name, member) ->
                assertThat(member.node.status().failure()).as(name).isNull());
    }

    private static boolean same(Map<Integer, byte[]> one, Map<Integer, byte[]> other) {
        return one.keySet().equals(other.keySet())
                && one.keySet().stream().allMatch(key -> Arrays.equals(one.get(key), other.get(key)));
    }

    @Tag("slow")
    @Test
    void commands_go_on_when_several_times_the_disk_was_written() throws Exception {
        startMembers(1);

        overwrite(1, 4 * DISK_MEGABYTES * 1_000_000 / VALUE_BYTES);

        awaitSameValues();
    }

    @Tag("slow")
    @Test
    void a_member_that_was_down_waits_for_room_if_its_disk_has_none_for_the_snapshot() throws Exception {
        startMembers(3);
        overwrite(1, 1);
        awaitSameValues(); // Members with empty disks begin nothing before all were heard.
        stop("n3");
        overwrite(25, 100);
        SmallDisk disk = disks.get("n3");
        disk.leave(9L << 19);

        Member filled = start("n3");
        await("the snapshot is on its way").atMost(DEADLINE).until(() -> disk.free() < 3L << 20);
        await("it was given up")
                .atMost(DEADLINE)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> disk.free() > 7L << 19 || filled.node.status().failure() != null);
        assertThat(filled.node.status().failure()).isNull();

        disk.makeRoom();
        awaitSameValues();
    }

    @Tag("slow")
    @Test
    void the_log_makes_room_when_others_fill_the_disk() throws Exception {
        startMembers(1);
        overwrite(1, 15); // Too little for a snapshot, so only the shortage compacts the log.
        causeShortage(1 << 20);

        overwrite(1, 100);

        awaitSameValues();
    }

    @Tag("slow")
    @Test
    void a_short_log_makes_room_if_that_ends_the_shortage() throws Exception {
        startMembers(1);
        RaftNode node = members.get("n1").node;
        overwrite(1, 1);
        node.snapshot().get();
        overwrite(1, 1);
        // The file store holds these 400 kB in a single file.
        causeShortage(VALUE_BYTES / 2);

        overwrite(1, 20);

        awaitSameValues();
    }

    /** Takes a fixed amount. Filling up to a level would also take what the member frees meanwhile, and leave it nothing to free. */
    private void causeShortage(long missingBytes) throws IOException {
        SmallDisk disk = disks.get("n1");
        // Until the member measures again, it would admit commands for space that is gone.
        try (LoggedWarnings log = new LoggedWarnings(DiskRoom.class)) {
            disk.take(disk.free() - MIN_FREE + missingBytes);
            await().atMost(DEADLINE).until(() -> !log.lines().isEmpty());
        }
    }

    /** The last value of each key. */
    private static final class Values implements StateMachine {

        private final Map<Integer, byte[]> values = new TreeMap<>();

        static byte[] command(int key, int value) {
            byte[] command = new byte[VALUE_BYTES];
            Arrays.fill(command, (byte) value);
            command[0] = (byte) key;
            return command;
        }

        synchronized Map<Integer, byte[]> get() {
            return Map.copyOf(values);
        }

        @Override
        public synchronized byte[] apply(CommittedCommand command) {
            values.put((int) command.bytes()[0], command.bytes());
            return new byte[0];
        }

        @Override
        public StateSnapshot snapshot() {
            Map<Integer, byte[]> taken = get();
            return out -> {
                DataOutputStream data = new DataOutputStream(out);
                data.writeInt(taken.size());
                for (byte[] value : taken.values()) {
                    data.write(value);
                }
                data.flush();
            };
        }

        @Override
        public synchronized void restore(StoredSnapshot snapshot) throws IOException {
            values.clear();
            try (DataInputStream data = new DataInputStream(snapshot.open())) {
                for (int left = data.readInt(); left > 0; left--) {
                    byte[] value = data.readNBytes(VALUE_BYTES);
                    values.put((int) value[0], value);
                }
            }
        }
    }
}
