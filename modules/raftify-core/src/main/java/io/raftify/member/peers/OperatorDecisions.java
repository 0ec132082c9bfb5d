package io.raftify.member.peers;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.member.wire.Decisions;
import io.raftify.member.wire.Decisions.Decision;
import io.raftify.node.ClusterChange;
import io.raftify.storage.MemberStore;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The operator's last decision about each member and about the leadership, so that neither an earlier request that is still being retried
 * nor a join undoes it. The leader numbers decisions; members exchange and store them. They stay out of the log, which the previous release
 * must be able to apply, and Raft's safety does not depend on them. Thread-safe.
 */
public final class OperatorDecisions {

    private static final String RECORD = "decisions";
    private static final String LEADERSHIP = "";
    private static final int MAX_DECISIONS = 100;
    private static final int MAX_ENTRY_SIZE = 512;
    private static final long MAX_SEQUENCE = Long.MAX_VALUE / 2;
    private static final int TERM_SHIFT = 16;

    private final MemberStore store;
    private volatile Decisions known;

    OperatorDecisions(MemberStore store) {
        this.store = store;
        byte[] record = store.record(RECORD);
        try {
            this.known = record == null ? Decisions.getDefaultInstance() : Decisions.parseFrom(record);
        } catch (InvalidProtocolBufferException unreadable) {
            throw new UncheckedIOException("The record '" + RECORD + "' of the log store cannot be read", unreadable);
        }
    }

    public Decisions all() {
        return known;
    }

    /** The default instance if there is none. */
    public Decision about(String nodeId) {
        return known.getLatestOrDefault(nodeId, Decision.getDefaultInstance());
    }

    /** The term ranks it above decisions of earlier leaders that have not arrived here yet. */
    public long nextSequence(long term) {
        return known.getLatestMap().values().stream()
                        .mapToLong(Decision::getSequence)
                        .reduce(term << TERM_SHIFT, Math::max)
                + 1;
    }

    public boolean supersede(ClusterChange change, long sequence) {
        return wanted(change).entrySet().stream().anyMatch(wanted -> {
            Decision last = about(wanted.getKey());
            return last.getSequence() >= sequence && !last.getWanted().equals(wanted.getValue());
        });
    }

    public static boolean conflict(ClusterChange one, ClusterChange other) {
        Map<String, String> others = wanted(other);
        return wanted(one).entrySet().stream()
                .anyMatch(wanted -> !wanted.getValue().equals(others.getOrDefault(wanted.getKey(), wanted.getValue())));
    }

    /** May block on the disk. */
    public void record(ClusterChange change, long sequence, Function<String, String> instances) {
        Decisions.Builder decided = Decisions.newBuilder();
        wanted(change).forEach((subject, wanted) -> {
            Decision last = about(subject);
            String instance = instances.apply(subject);
            if (!last.getWanted().equals(wanted) || !(instance.isEmpty() || instance.equals(last.getInstance()))) {
                decided.putLatest(
                        subject,
                        Decision.newBuilder()
                                .setSequence(sequence)
                                .setWanted(wanted)
                                .setInstance(instance)
                                .build());
            }
        });
        merge(decided.build());
    }

    /** Records what is to become of a member that the leader is about to take out of the cluster. May block on the disk. */
    public void recordDeparture(String nodeId, ClusterChange.Part wanted, String instance, long term) {
        Decision.Builder decision = Decision.newBuilder()
                .setWanted(wanted.name())
                .setInstance(instance)
                .setRoleChange(wanted != ClusterChange.Part.NONE);
        Decision last = about(nodeId);
        if (!decision.setSequence(last.getSequence()).build().equals(last)) {
            merge(Decisions.newBuilder()
                    .putLatest(nodeId, decision.setSequence(nextSequence(term)).build())
                    .build());
        }
    }

    /** May block on the disk. */
    synchronized void merge(Decisions others) {
        Map<String, Decision> merged = new TreeMap<>(known.getLatestMap());
        others.getLatestMap().forEach((subject, decision) -> {
            if (decision.getSequence() > about(subject).getSequence()
                    && decision.getSequence() < MAX_SEQUENCE
                    && subject.length() + decision.getSerializedSize() <= MAX_ENTRY_SIZE) {
                merged.put(subject, decision);
            }
        });
        Decisions.Builder newest = Decisions.newBuilder();
        merged.entrySet().stream()
                .sorted(Comparator.comparingLong(entry -> -entry.getValue().getSequence()))
                .limit(MAX_DECISIONS)
                .forEach(entry -> newest.putLatest(entry.getKey(), entry.getValue()));
        Decisions next = newest.build();
        if (!next.equals(known) && store.keep(RECORD, next.toByteArray())) {
            known = next;
        }
    }

    private static Map<String, String> wanted(ClusterChange change) {
        Map<String, String> wanted = new TreeMap<>();
        change.members()
                .forEach((nodeId, target) -> wanted.put(nodeId, target.part().name()));
        if (change.leader() != null) {
            wanted.put(LEADERSHIP, change.leader());
        }
        return wanted;
    }
}
