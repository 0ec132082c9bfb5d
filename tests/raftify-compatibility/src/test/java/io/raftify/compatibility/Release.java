package io.raftify.compatibility;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A release with a baseline in {@code releases/}.
 *
 * @param revision its commit, which also names the baseline's directory
 * @param formatLevel the highest that it supports
 */
record Release(String name, String revision, int formatLevel) {

    static final Release PREVIEW_2 = new Release("preview-2", "8d85181", 1);
    static final Release PREVIEW_3 = new Release("preview-3", "6886a1ca", 2);
    static final Release PREVIEW_4 = new Release("preview-4", "85fef847", 3);
    static final Release PREVIEW_5 = new Release("preview-5", "303b952f", 4);
    static final Release PREVIEW_6 = new Release("preview-6", "98686418", 4);
    static final Release PREVIEW_7 = new Release("preview-7", "764bc216", 4);
    static final Release PREVIEW_8 = new Release("preview-8", "293261dc", 4);
    static final Release PREVIEW_9 = new Release("preview-9", "2bec24e1", 4);
    static final Release PREVIEW_10 = new Release("preview-10", "ed28f52f", 4);
    static final Release PREVIEW_11 = new Release("preview-11", "69fa434e", 4);

    /** Oldest first. Entries are never removed. */
    static List<Release> all() {
        return List.of(
                PREVIEW_2,
                PREVIEW_3,
                PREVIEW_4,
                PREVIEW_5,
                PREVIEW_6,
                PREVIEW_7,
                PREVIEW_8,
                PREVIEW_9,
                PREVIEW_10,
                PREVIEW_11);
    }

    /** The releases whose stored data is tested: all, unless {@code -Draftify.test.release.only} names one or is {@code latest}. */
    static Stream<Release> tested() {
        String only = System.getProperty("raftify.test.release.only");
        if ("latest".equals(only)) {
            return Stream.of(latest());
        }
        return all().stream().filter(release -> only == null || release.name.equals(only));
    }

    /** The only release whose API, programs and rolling upgrade are tested. */
    static Release latest() {
        return all().get(all().size() - 1);
    }

    /** Tables, timers, locks and the {@code lmdb} store came with format level 2. */
    boolean hasTables() {
        return formatLevel >= 2;
    }

    /** Standbys and disabled commands came in the release of format level 4. */
    boolean hasStandbys() {
        return formatLevel >= 4;
    }

    /** Marks, seals and summaries came with preview 6, which needed no new format level for them. */
    boolean hasSeals() {
        return all().indexOf(this) >= all().indexOf(PREVIEW_6);
    }

    /** The proof of what a member has exposed came with preview 7. */
    boolean hasExposureProofs() {
        return all().indexOf(this) >= all().indexOf(PREVIEW_7);
    }

    /** The serial versions of the supported classes are fixed since preview 10. */
    boolean hasSerialForms() {
        return all().indexOf(this) >= all().indexOf(PREVIEW_10);
    }

    /** Journals and {@code @Added} came with preview 11. */
    boolean hasJournals() {
        return all().indexOf(this) >= all().indexOf(PREVIEW_11);
    }

    /** The format levels that the release can write. Preview 11 is the last one that writes those below 4. */
    List<Integer> levels() {
        int lowest = all().indexOf(this) > all().indexOf(PREVIEW_11) ? 4 : 1;
        return IntStream.rangeClosed(lowest, formatLevel).boxed().toList();
    }

    /** Those of the {@link #levels} that have tables. */
    List<Integer> tableLevels() {
        return levels().stream().filter(level -> level >= 2).toList();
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
