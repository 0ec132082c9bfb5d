package io.raftify.chaos.round;

import io.raftify.chaos.check.Linearizability;
import io.raftify.chaos.history.Call;
import io.raftify.chaos.history.Fate;
import io.raftify.chaos.history.History;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Compares what clients were told with what the members have. */
public final class Judge {

    private static final Duration SEARCH = Duration.ofSeconds(120);

    private Judge() {}

    /** What must not have been; to be asked once all members have applied the same. */
    public static List<String> offences(Subject subject, Leaders leaders, History history) {
        List<String> offences = new ArrayList<>();
        Linearizability.Verdict verdict = Linearizability.check(history, SEARCH);
        if (!(verdict instanceof Linearizability.Verdict.Linearizable)) {
            offences.add(verdict.toString());
        }
        leaders.disputed().forEach((term, members) -> offences.add("term " + term + " was led by " + members));
        Map<String, Map<Long, Long>> digests = new TreeMap<>();
        for (String member : subject.members()) {
            Subject.Applied applied = subject.applied(member);
            if (!applied.twice().isEmpty()) {
                offences.add(member + " applied twice: " + applied.twice());
            }
            if (applied.offence() != null) {
                offences.add(member + ": " + applied.offence());
            }
            for (Call call : history.calls()) {
                if (mustBeApplied(call) && !applied.ids().contains(call.id())) {
                    offences.add("acknowledged, but " + member + " has not applied it: " + call);
                }
                if (call.fate() == Fate.NOT_APPLIED && applied.ids().contains(call.id())) {
                    offences.add("surely not applied, but " + member + " applied it: " + call);
                }
            }
            digests.put(member, subject.digests(member));
        }
        compare(digests, offences);
        return offences;
    }

    /** Whether a call of this fate belongs to a command that every member must have applied. */
    private static boolean mustBeApplied(Call call) {
        return call.fate() == Fate.RETURNED && !call.action().verb().isRead();
    }

    /** Members may have restored different snapshots, so that each has the digests of other indexes. */
    private static void compare(Map<String, Map<Long, Long>> digests, List<String> offences) {
        List<String> members = List.copyOf(digests.keySet());
        for (String one : members) {
            for (String other : members.subList(members.indexOf(one) + 1, members.size())) {
                Map<Long, Long> common = new TreeMap<>(digests.getOrDefault(one, Map.of()));
                Map<Long, Long> others = digests.getOrDefault(other, Map.of());
                common.keySet().retainAll(others.keySet());
                if (common.isEmpty() && !others.isEmpty()) {
                    offences.add(one + " and " + other + " have no index in common at which to compare them");
                }
                common.entrySet().removeIf(digest -> digest.getValue().equals(others.get(digest.getKey())));
                common.keySet().stream()
                        .findFirst()
                        .ifPresent(
                                index -> offences.add(one + " and " + other + " differ, first seen at index " + index));
            }
        }
    }
}
