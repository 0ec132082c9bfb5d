package io.raftify.backup;

import static io.raftify.backup.BackupProperties.invalid;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;

/** Opens the store that {@code raftify.backup.location} names, without contacting it. */
final class BackupLocation {

    private static final Pattern S3 = Pattern.compile("(?i)s3://([\\w.-]+)(?:/+(.*?))?/*");

    /** A scheme has at least two letters, unlike a Windows drive. */
    private static final Pattern URL = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]+:.*");

    private BackupLocation() {}

    static BackupStore open(BackupProperties properties, @Nullable Path dataDir, ApplicationContext context) {
        String location = properties.location();
        if (location.contains("${")) {
            throw invalid("location", "'" + location + "' has a placeholder without a value.");
        }
        Matcher s3 = S3.matcher(location);
        if (s3.matches()) {
            if (!ClassUtils.isPresent("software.amazon.awssdk.services.s3.S3Client", context.getClassLoader())) {
                throw invalid(
                        "location",
                        "S3 needs the AWS SDK. Add the dependencies software.amazon.awssdk:s3 and software.amazon.awssdk:url-connection-client.");
            }
            String prefix = Objects.requireNonNullElse(s3.group(2), "");
            return S3Stores.open(s3.group(1), prefix.isEmpty() ? "" : prefix + "/", properties.s3(), context);
        }
        if (URL.matcher(location).matches()) {
            throw invalid("location", "It must be the path of a directory, or s3://bucket/prefix.");
        }
        try {
            Path directory = Path.of(location).toAbsolutePath().normalize();
            if (dataDir != null && directory.startsWith(dataDir.toAbsolutePath().normalize())) {
                throw invalid("location", directory + " is inside raftify.data-dir, and would be lost with it.");
            }
            return new DirectoryBackupStore(directory);
        } catch (InvalidPathException malformed) {
            throw invalid("location", "It is not a path: " + malformed.getReason() + ".");
        }
    }
}
