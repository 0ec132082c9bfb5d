package io.raftify.compatibility;

import java.nio.file.Path;
import java.util.List;

/** A release with a baseline in {@code releases/}, named by its git revision. */
record Release(String revision) {

    /** Oldest first. Entries are never removed. */
    static List<Release> all() {
        return List.of(new Release("8d85181"));
    }

    static Release latest() {
        return all().get(all().size() - 1);
    }

    Path directory() {
        return Path.of("releases", revision).toAbsolutePath();
    }

    Path file(String name) {
        return directory().resolve(name);
    }
}
