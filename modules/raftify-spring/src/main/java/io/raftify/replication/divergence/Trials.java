package io.raftify.replication.divergence;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Commands that cast doubt on the state until a digest has once shown them to be harmless. Not thread-safe. */
final class Trials {

    /** By command, the entry at which its trial began. */
    private final Map<String, Long> open = new HashMap<>();

    private final Set<String> passed = new HashSet<>();

    /** Returns false if the command has passed. */
    boolean begin(String command, long index) {
        if (passed.contains(command)) {
            return false;
        }
        open.putIfAbsent(command, index);
        return true;
    }

    /** The state after that entry was verified. Returns whether that ended the last open trial. */
    boolean passThrough(long index) {
        if (open.isEmpty()) {
            return false;
        }
        open.forEach((command, first) -> {
            if (first <= index) {
                passed.add(command);
            }
        });
        open.keySet().removeAll(passed);
        return open.isEmpty();
    }

    /** The open trials end without a verdict. */
    void abandon() {
        open.clear();
    }
}
