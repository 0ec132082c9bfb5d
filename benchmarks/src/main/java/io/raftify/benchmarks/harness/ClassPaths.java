package io.raftify.benchmarks.harness;

import io.raftify.benchmarks.contender.Contender;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What each contender's processes may load. */
public final class ClassPaths {

    private final Path module;

    /** @param module this module's directory, built */
    public ClassPaths(Path module) {
        this.module = module;
    }

    /** Our libraries, with the raftify modules of another built checkout in place of this one's. */
    private static String baseline(Path libraries) throws IOException {
        Baseline baseline = Baseline.fromEnvironment()
                .orElseThrow(() ->
                        new IOException("There is no baseline build. Set BENCHMARKS_BASELINE to a compiled checkout."));
        try (Stream<Path> jars = Files.list(libraries)) {
            return Stream.concat(
                            baseline.classPath("jraft", "asm", "core", "client", "state", "spring", "autoconfigure"),
                            jars.filter(jar -> !jar.getFileName().toString().startsWith("raftify-"))
                                    .map(Path::toString))
                    .collect(Collectors.joining(File.pathSeparator));
        }
    }

    String of(Contender contender) throws IOException {
        Path classes = module.resolve("target/classes");
        Path libraries = module.resolve("target/lib");
        if (contender.isBaseline()) {
            return classes + File.pathSeparator + baseline(libraries);
        }
        return classes + File.pathSeparator + libraries.resolve("*");
    }
}
