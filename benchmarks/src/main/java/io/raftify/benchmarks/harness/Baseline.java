package io.raftify.benchmarks.harness;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Another built checkout, whose raftify modules are measured beside those of this one. */
public record Baseline(Path checkout) {

    public Baseline {
        if (!Files.isDirectory(classes(checkout, "autoconfigure"))) {
            throw new IllegalArgumentException(
                    checkout + " has no build. Set BENCHMARKS_BASELINE to a compiled checkout.");
        }
    }

    public static Optional<Baseline> fromEnvironment() {
        return Optional.ofNullable(System.getenv("BENCHMARKS_BASELINE"))
                .map(checkout -> new Baseline(Path.of(checkout)));
    }

    /** The class path entries of modules, which are named without the prefix {@code raftify-}. */
    public Stream<String> classPath(String... modules) {
        return Stream.of(modules).map(module -> classes(checkout, module).toString());
    }

    /** Some modules are at the top level. */
    private static Path classes(Path checkout, String module) {
        Path nested = checkout.resolve("modules/raftify-" + module);
        Path directory = Files.exists(nested.resolve("pom.xml")) ? nested : checkout.resolve("raftify-" + module);
        return directory.resolve("target/classes");
    }

    /** The class path of a member, with this checkout's modules in place of the current ones. The test fixtures stay. */
    public String replaceRaftifyIn(String current) {
        return Stream.concat(
                        classPath(
                                "jraft",
                                "asm",
                                "core",
                                "lmdb",
                                "client",
                                "state",
                                "spring",
                                "autoconfigure",
                                "coordination"),
                        Stream.of(current.split(File.pathSeparator, -1))
                                .filter(entry -> !new File(entry).getName().matches("raftify-.*(?<!-tests\\.jar)")))
                .collect(Collectors.joining(File.pathSeparator));
    }
}
