package io.raftify.backup;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The verified backups of all clusters of one name. Within a cluster, the higher log index is newer. A cluster that began from the newest
 * backup of another continues it. Any other two clusters compete, and only an operator can choose between them.
 * Every list has the lineage with the latest backup first, because the log indexes of two lineages are unrelated.
 */
final class Lineages {

    private static final int MAX_DESCRIBED = 10;

    private final List<StoredBackup> backups;
    private final Map<String, StoredBackup> newestByCluster = new LinkedHashMap<>();
    private final Map<String, Origin> origins;
    private final Set<String> abandoned;

    /** The arguments are a {@linkplain BackupStore#list listing}, and the ids of the clusters that an operator has given up. */
    Lineages(Map<String, Long> files, Set<String> abandoned) {
        this.backups = StoredBackup.among(files).stream()
                .filter(StoredBackup::verified)
                .toList();
        this.origins = Origin.among(files.keySet());
        this.abandoned = abandoned;
        backups.forEach(backup -> newestByCluster.putIfAbsent(backup.clusterId(), backup));
    }

    @Nullable Origin origin(String clusterId) {
        return origins.get(clusterId);
    }

    /** The newest backup of each cluster. A cluster precedes those that it continues, whatever its clock says. */
    private List<StoredBackup> latestFirst() {
        Comparator<StoredBackup> age = Comparator.comparing(
                        (StoredBackup newest) -> Collections.max(timesOfLineage(newest)))
                .thenComparingInt(newest -> timesOfLineage(newest).size());
        return newestByCluster.values().stream().sorted(age.reversed()).toList();
    }

    /** The time of a cluster's newest backup, and of the newest backup of each cluster that it continues. */
    private List<Instant> timesOfLineage(StoredBackup newest) {
        List<Instant> times = new ArrayList<>(List.of(newest.time()));
        ancestors(newest.clusterId()).forEach((ancestor, index) -> {
            StoredBackup last = newestByCluster.get(ancestor);
            if (last != null && last.index() <= index) {
                times.add(last.time());
            }
        });
        return times;
    }

    /** The newest backup of each lineage. */
    List<StoredBackup> newest() {
        Map<String, Long> continued = new HashMap<>();
        for (String cluster : newestByCluster.keySet()) {
            if (!abandoned.contains(cluster)) {
                ancestors(cluster).forEach((ancestor, index) -> continued.merge(ancestor, index, Math::max));
            }
        }
        return beyond(continued);
    }

    /** The newest backup of each other cluster whose commands this one may lack. */
    List<StoredBackup> missingFrom(String clusterId) {
        Map<String, Long> held = ancestors(clusterId);
        held.put(clusterId, Long.MAX_VALUE);
        return beyond(held);
    }

    /** The newest backup of each cluster that is not abandoned. */
    List<StoredBackup> notAbandoned() {
        return beyond(Map.of());
    }

    /**
     * The newest backup of each cluster that came after a backup: it descends from the backup's cluster, or is unrelated and wrote later.
     *
     * @param named null for a file that does not name its cluster. Any restored cluster may then have begun from it
     */
    List<StoredBackup> laterThan(@Nullable StoredBackup named) {
        return notAbandoned().stream()
                .filter(other -> named == null ? origin(other.clusterId()) != null : isLater(other, named))
                .toList();
    }

    private boolean isLater(StoredBackup other, StoredBackup named) {
        if (other.clusterId().equals(named.clusterId())
                || ancestors(named.clusterId()).containsKey(other.clusterId())) {
            return false;
        }
        return ancestors(other.clusterId()).containsKey(named.clusterId())
                || other.time().isAfter(named.time());
    }

    private List<StoredBackup> beyond(Map<String, Long> indexes) {
        return latestFirst().stream()
                .filter(backup -> !abandoned.contains(backup.clusterId()))
                .filter(backup -> backup.index() > indexes.getOrDefault(backup.clusterId(), -1L))
                .toList();
    }

    /** Each with the index up to which the cluster has its commands. Empty if misplaced files form a cycle. */
    private Map<String, Long> ancestors(String clusterId) {
        Map<String, Long> ancestors = new HashMap<>();
        for (Origin origin = origins.get(clusterId); origin != null; origin = origins.get(origin.parent())) {
            if (ancestors.put(origin.parent(), origin.index()) != null) {
                return new HashMap<>();
            }
        }
        return ancestors;
    }

    /** By cluster: the running one first, and abandoned ones last. Within each, newest first. */
    List<StoredBackup> all(@Nullable String running) {
        Map<String, List<StoredBackup>> byCluster =
                backups.stream().collect(Collectors.groupingBy(StoredBackup::clusterId));
        return latestFirst().stream()
                .map(StoredBackup::clusterId)
                .sorted(Comparator.comparing((String cluster) -> !cluster.equals(running))
                        .thenComparing(abandoned::contains))
                .flatMap(cluster -> byCluster.getOrDefault(cluster, List.of()).stream())
                .toList();
    }

    /** Names backups with what helps to choose between them. */
    String describe(List<StoredBackup> candidates) {
        String described = candidates.stream()
                .limit(MAX_DESCRIBED)
                .map(backup -> {
                    Origin origin = origin(backup.clusterId());
                    return backup.name() + " (" + backup.bytes() + " bytes"
                            + (origin == null ? "" : ", from entry " + origin.index() + " of " + origin.parent()) + ")";
                })
                .collect(Collectors.joining(", "));
        return candidates.size() > MAX_DESCRIBED
                ? described + " and " + (candidates.size() - MAX_DESCRIBED) + " more"
                : described;
    }
}
