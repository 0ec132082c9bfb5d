package io.raftify.replication.agreement;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Remembers for a while which peers have failed at a task, so that the next attempt goes to another. Times are in milliseconds. */
final class FailedPeers {

    private static final long MEMORY = 60_000;

    /** The latest failure is last. */
    private final Map<String, Long> failedAt = new LinkedHashMap<>();

    void add(String peer, long now) {
        failedAt.remove(peer);
        failedAt.put(peer, now);
    }

    void forgetOld(long now) {
        failedAt.values().removeIf(time -> now - time > MEMORY);
    }

    boolean hasFailedSince(String peer, long time) {
        Long failed = failedAt.get(peer);
        return failed != null && failed >= time;
    }

    /** Sorts the peers that have not failed first, and the one that has failed most recently last. */
    Comparator<Report> order() {
        List<String> failed = List.copyOf(failedAt.keySet());
        return Comparator.comparingInt(peer -> failed.indexOf(peer.member()));
    }
}
