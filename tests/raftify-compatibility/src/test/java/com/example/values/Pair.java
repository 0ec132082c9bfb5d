package com.example.values;

import com.example.values.Observation.Aspect;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.raftify.node.CallKey;
import io.raftify.node.CommittedCommand;
import io.raftify.node.RaftNode;
import io.raftify.replication.HistoryGuard;
import io.raftify.replication.HistorySettings;
import io.raftify.replication.ReplicatedStateMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A leader and a follower of one release, which note each entry and its outcomes. The follower knows only the bytes of an entry, and
 * keeps the replay record.
 */
final class Pair implements AutoCloseable {

    /** The field of an entry that holds the random seed of its command. */
    private static final int SEED_FIELD = 4;

    /** It has no effect at the levels of the last release, which ignores it. */
    private static final int ATOMIC_FROM_LEVEL_5_FIELD = 28;

    private final Journal journal;
    private final LoggedWarnings log;
    private final Path replayRecord;
    private final DirectNode node;
    private final Replica leader;
    private final Replica follower;

    Pair(Case tested, List<Class<?>> beans, Journal journal, LoggedWarnings log, Path replayRecord) throws IOException {
        this.journal = journal;
        this.log = log;
        this.replayRecord = Files.createDirectories(replayRecord);
        node = new DirectNode(tested.formatLevel(), this::apply);
        leader = new Replica(tested, beans, context -> {
            node.use(() -> context.getBean(ReplicatedStateMachine.class));
            context.registerBean(RaftNode.class, () -> node);
        });
        HistorySettings history = new HistorySettings(replayRecord, 0, Set.of(), Duration.ZERO);
        follower = new Replica(tested, beans, context -> context.registerBean(HistorySettings.class, () -> history));
        follower.bean(HistoryGuard.class).start();
    }

    Replica leader() {
        return leader;
    }

    /** Gives each member a value of its own for the next command. */
    void offer(Supplier<@Nullable Object> values) {
        leader.offer(journal.given(values.get()));
        follower.offer(values.get());
    }

    /** The warnings about values in the leader's status. */
    String warnings() {
        Map<String, String> warnings = node.warnings();
        warnings.keySet().retainAll(Set.of("inexactValues", "alteredValues"));
        return warnings.toString();
    }

    /** A digest can run a constructor that changes the state. So the follower takes one here, and not only when it has time. */
    String digests() {
        return leader.digests() + " " + log.ignoreDuring(follower::digests);
    }

    void restore(byte[] snapshot) throws IOException {
        ObservedTables tables = leader.tables();
        leader.restore(snapshot, tables);
        follower.restore(snapshot, tables);
    }

    private byte[] apply(CommittedCommand command, @Nullable CallKey key) {
        journal.wroteEntry(command.index());
        journal.addBytes(Aspect.ENTRY, comparable(command.bytes()));
        if (key != null) {
            HexFormat hex = HexFormat.of();
            journal.addText(
                    Aspect.KEY, hex.formatHex(key.name()) + " " + key.form() + " " + hex.formatHex(key.arguments()));
        }
        byte[] outcome = leader.apply(command);
        leader.received().forEach(received -> journal.addValue(Aspect.RECEIVED, received));
        journal.addBytes(Aspect.OUTCOME, outcome);
        // The follower takes digests as far as its CPU time allows, and those can log.
        byte[] followed = log.ignoreDuring(() -> follower.apply(command));
        if (!Arrays.equals(followed, outcome)) {
            journal.addBytes(Aspect.FOLLOWER_OUTCOME, followed);
        }
        return outcome;
    }

    private static byte[] comparable(byte[] entry) {
        try {
            return UnknownFieldSet.parseFrom(entry).toBuilder()
                    .clearField(SEED_FIELD)
                    .clearField(ATOMIC_FROM_LEVEL_5_FIELD)
                    .build()
                    .toByteArray();
        } catch (InvalidProtocolBufferException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** Also notes the hashes in the replay record, which is complete only now. */
    @Override
    public void close() throws IOException {
        follower.close();
        leader.close();
        RecordedHashes.in(replayRecord)
                .forEach((index, hashes) -> journal.addToEntry(index, Aspect.OUTCOME_HASHES, hashes));
    }
}
