package io.raftify.backup;

import io.raftify.node.InvalidSettingException;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Scheduled backups.
 *
 * @param location Where backups are stored: a directory that all members share, or s3://bucket/prefix. Without it, none are scheduled.
 * @param interval Age of the newest backup at which the leader writes another.
 * @param keep Number of newest backups to keep.
 * @param keepDaily Number of days (UTC) whose last backup is also kept. Days without a backup do not count.
 * @param restore Name of the backup from which a new cluster begins if no member has data.
 * @param resume Id of a restored or recovered cluster whose pause this member ends, as 'raftify resume' does.
 * @param rehearse Name of a backup that a single member restores as a rehearsal: it writes no backups and runs no effects.
 * @param abandoned Ids of clusters whose data you give up. Their backups prevent no new cluster and no restore, and cause no warning.
 * @param s3 The S3 client.
 */
@ConfigurationProperties("raftify.backup")
record BackupProperties(
        String location,
        @DefaultValue("1h") Duration interval,
        @DefaultValue("48") int keep,
        @DefaultValue("14") int keepDaily,
        String restore,
        String resume,
        String rehearse,
        @DefaultValue Set<String> abandoned,
        @DefaultValue S3 s3) {

    /**
     * The S3 client.
     *
     * @param endpoint URL of an S3 server other than Amazon's. Without it, the application's S3Client bean is used if there is one.
     * @param region Region of the bucket. By default, the AWS SDK determines it.
     * @param pathStyle Whether the bucket is addressed in the path instead of the host name.
     */
    record S3(
            String endpoint,
            String region,
            @DefaultValue("false") boolean pathStyle) {

        S3 {
            endpoint = text(endpoint);
            region = text(region);
        }
    }

    BackupProperties {
        location = text(location);
        restore = text(restore);
        resume = text(resume);
        rehearse = text(rehearse);
    }

    /** An unset property is empty. */
    private static String text(@Nullable String bound) {
        return bound == null ? "" : bound.strip();
    }

    void check() {
        checkName("restore", restore);
        checkName("rehearse", rehearse);
        if (!location.isEmpty()) {
            require(
                    interval.compareTo(Duration.ofSeconds(1)) >= 0,
                    "interval",
                    "The interval must be at least 1s, but is " + interval.toMillis()
                            + "ms. Give it a unit, as in 1h.");
            require(keep >= 1, "keep", "At least 1 backup must be kept, but the value is " + keep + ".");
            require(keepDaily >= 0, "keep-daily", "The number must not be negative, but is " + keepDaily + ".");
        }
    }

    private void checkName(String property, String name) {
        require(
                name.isEmpty() || !location.isEmpty(),
                "location",
                "It must be set, because raftify.backup." + property + " names a backup in it.");
        require(
                !name.matches("/.*|.*(://|\\\\).*|(.*/)?\\.\\.(/.*)?"),
                property,
                "The name must be relative to raftify.backup.location, as 'raftify backups' shows it, but is '" + name
                        + "'.");
    }

    private static void require(boolean valid, String property, String message) {
        if (!valid) {
            throw invalid(property, message);
        }
    }

    static InvalidSettingException invalid(String property, String message) {
        return new InvalidSettingException("raftify.backup." + property, message);
    }
}
