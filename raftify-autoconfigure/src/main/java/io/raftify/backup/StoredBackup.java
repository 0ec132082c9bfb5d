package io.raftify.backup;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A backup file, named {@code <cluster name>/<cluster id>/<UTC time>-<index>.zip}.
 *
 * @param time it holds every command that was acknowledged before, by the writer's clock
 * @param index it holds every command up to this log entry
 * @param verified whether it has its checksum file, which is written after it was read back. Otherwise it does not count as a backup
 */
record StoredBackup(String name, String clusterId, Instant time, long index, long bytes, boolean verified) {

    static final String CHECKSUM_SUFFIX = ".sha256";

    /** Within one cluster. The time orders only backups of one index, which hold the same commands. */
    static final Comparator<StoredBackup> NEWEST_FIRST = Comparator.comparingLong(StoredBackup::index)
            .thenComparing(StoredBackup::time)
            .reversed();

    private static final Duration TOLERATED_SKEW = Duration.ofMinutes(1);
    private static final Pattern NAME = Pattern.compile("[^/]+/([^/]+)/(\\d{8}T\\d{6}Z)-(\\d{1,18})\\.zip");
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    static String name(String directory, Instant time, long index) {
        return directory + "/" + TIME.format(time) + "-" + index + ".zip";
    }

    /** The backup files in a {@linkplain BackupStore#list listing}, newest first. */
    static List<StoredBackup> among(Map<String, Long> files) {
        return files.keySet().stream()
                .flatMap(name -> parse(name, files).stream())
                .sorted(NEWEST_FIRST)
                .toList();
    }

    static Optional<StoredBackup> parse(String name, Map<String, Long> files) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            return Optional.empty();
        }
        try {
            return Optional.of(new StoredBackup(
                    name,
                    parts.group(1),
                    TIME.parse(parts.group(2), Instant::from),
                    Long.parseLong(parts.group(3)),
                    files.getOrDefault(name, 0L),
                    files.containsKey(name + CHECKSUM_SUFFIX)));
        } catch (DateTimeParseException unknownFile) {
            return Optional.empty();
        }
    }

    /** True after a wrong clock, or after all members returned to copies of their disks. */
    boolean isFromTheFuture(Instant now, long appliedIndex) {
        return time.isAfter(now.plus(TOLERATED_SKEW)) || index > appliedIndex;
    }
}
