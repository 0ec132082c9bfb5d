package io.raftify.benchmarks.harness;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Another built checkout, whose raftify modules are measured beside those of this one. */
public record Baseline(Path checkout) {

    private static final String LIBRARIES = "benchmarks/target/lib";

    public Baseline {
        if (!Files.isDirectory(checkout.resolve(LIBRARIES))) {
            throw new IllegalArgumentException(
                    checkout + " has no build of the benchmarks. Run './mvnw -Pbenchmarks -DskipTests package' there.");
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

    /**
     * The class path of a member, with this checkout's modules in place of the current ones. The libraries of its own benchmarks come
     * first, because its modules may not run with later versions. The test fixtures stay.
     */
    public String replaceRaftifyIn(String current) {
        Stream<String> modules =
                classPath("jraft", "asm", "core", "lmdb", "client", "state", "spring", "autoconfigure", "coordination");
        File[] jars = checkout.resolve(LIBRARIES).toFile().listFiles();
        Stream<String> libraries = Stream.of(Objects.requireNonNull(jars))
                .filter(jar -> !jar.getName().startsWith("raftify-"))
                .map(File::toString)
                .sorted();
        Stream<String> rest = Stream.of(current.split(File.pathSeparator, -1))
                .filter(entry -> !new File(entry).getName().matches("raftify-.*(?<!-tests\\.jar)"));
        return Stream.concat(Stream.concat(modules, libraries), rest).collect(Collectors.joining(File.pathSeparator));
    }
}
