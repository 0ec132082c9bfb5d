package io.raftify.compatibility;

import java.nio.file.Path;
import java.util.List;

/** A release with a baseline in {@code releases/}, named by its git revision, and the highest format level that it supports. */
record Release(String revision, int formatLevel) {

    /** Oldest first. Entries are never removed. */
    static List<Release> all() {
        return List.of(new Release("8d85181", 1), new Release("6886a1ca", 2));
    }

    static Release latest() {
        return all().get(all().size() - 1);
    }

    /** Tables, timers, locks and the {@code lmdb} store came with format level 2. */
    boolean hasTables() {
        return formatLevel >= 2;
    }

    List<String> stores() {
        return hasTables() ? List.of("file", "lmdb", "rocksdb") : List.of("file", "rocksdb");
    }

    Path directory() {
        return Path.of("releases", revision).toAbsolutePath();
    }

    Path file(String name) {
        return directory().resolve(name);
    }
}
