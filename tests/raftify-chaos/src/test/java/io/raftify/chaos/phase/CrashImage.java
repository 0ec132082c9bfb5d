package io.raftify.chaos.phase;

import io.raftify.chaos.round.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.commons.io.FileUtils;

/** The files of a running member at one moment, which is what {@code kill -9} leaves behind. */
record CrashImage(Path directory, Path copy) {

    /** Copies until no file has changed during a copy. */
    static CrashImage of(Path directory) {
        CrashImage image = new CrashImage(directory, directory.resolveSibling(directory.getFileName() + "-crashed"));
        Await.until("a consistent copy of " + directory, PhaseCluster.BOUND, image::tryCopy);
        return image;
    }

    private String tryCopy() {
        try {
            FileUtils.deleteDirectory(copy.toFile());
            List<String> before = listing();
            FileUtils.copyDirectory(directory.toFile(), copy.toFile());
            return before.equals(listing()) ? null : "its files keep changing";
        } catch (IOException | UncheckedIOException | IllegalArgumentException vanished) {
            return vanished.toString();
        }
    }

    private List<String> listing() throws IOException {
        List<String> files = new ArrayList<>();
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.sorted().toList()) {
                files.add(path + " " + Files.size(path) + " " + Files.getLastModifiedTime(path));
            }
        }
        return files;
    }

    /** Discards what the member has written since. */
    void putBack() throws IOException {
        FileUtils.deleteDirectory(directory.toFile());
        Files.move(copy, directory);
    }
}
