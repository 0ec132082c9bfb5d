package io.raftify.autoconfigure;

import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import tools.jackson.core.Version;
import tools.jackson.core.json.PackageVersion;

/**
 * Notices a Jackson that is newer than the tested ones. Stored bytes and hashes depend on Jackson's internals, which its minor releases
 * have changed before. A newer one often works, so this only gives a line for the log.
 */
@NullMarked
final class JacksonVersionCheck {

    private static final int TESTED_MAJOR = 3;
    private static final int TESTED_MINOR = 3;

    private JacksonVersionCheck() {}

    /** Returns the line for the application's Jackson, or nothing if its minor version is tested. */
    static Optional<String> notice() {
        return notice(PackageVersion.VERSION);
    }

    static Optional<String> notice(Version jackson) {
        int major = jackson.getMajorVersion();
        if (major < TESTED_MAJOR || (major == TESTED_MAJOR && jackson.getMinorVersion() <= TESTED_MINOR)) {
            return Optional.empty();
        }
        String tested = TESTED_MAJOR + "." + TESTED_MINOR;
        return Optional.of("This application uses Jackson " + jackson + ", but raftify is tested only up to Jackson "
                + tested + ". A newer Jackson can give a value other bytes or another hash. Run a replay test before"
                + " you deploy it, or use Jackson " + tested + ". See docs/compatibility.md.");
    }
}
