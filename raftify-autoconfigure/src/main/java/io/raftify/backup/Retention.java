package io.raftify.backup;

import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Selects the backups to delete. It counts backups and days instead of measuring ages, so a jump of the clock expires nothing. */
record Retention(int keep, int keepDaily) {

    /**
     * Backups beyond the log, as after a return to copies of the disks, are counted separately. They must not displace the others.
     *
     * @param backups the verified backups of one cluster, newest first
     */
    List<StoredBackup> expired(List<StoredBackup> backups, long appliedIndex) {
        return backups.stream()
                .collect(Collectors.partitioningBy(backup -> backup.index() > appliedIndex))
                .values()
                .stream()
                .flatMap(group -> expired(group).stream())
                .toList();
    }

    private List<StoredBackup> expired(List<StoredBackup> newestFirst) {
        List<StoredBackup> expired = new ArrayList<>();
        Set<LocalDate> days = new HashSet<>();
        for (int i = 0; i < newestFirst.size(); i++) {
            StoredBackup backup = newestFirst.get(i);
            boolean daily = days.size() < keepDaily && days.add(LocalDate.ofInstant(backup.time(), ZoneOffset.UTC));
            if (i >= keep && !daily) {
                expired.add(backup);
            }
        }
        return expired;
    }
}
