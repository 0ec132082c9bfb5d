package io.raftify.testing;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Shortens the start of a JVM that tests start many times, with the JDK's class data sharing. The first process lists the classes that it
 * loads. When it has exited, the classes of third-party libraries go into an archive in {@code target}, which later processes map.
 *
 * <p>This class needs only the JDK, because the fault rigs run without test libraries.
 */
@NullMarked
public final class SharedClasses {

    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();
    private static final Path DIRECTORY = Path.of("target", "shared-classes").toAbsolutePath();
    private static final Duration DUMP_TIMEOUT = Duration.ofMinutes(15);
    private static final Set<Path> begun = ConcurrentHashMap.newKeySet();

    private SharedClasses() {}

    /** Starts the {@code java} command of this JDK, with the class path in the variable {@code CLASSPATH}. The libraries move to its front. */
    public static void start(ChildProcess process, ProcessBuilder java) {
        String classPath = Objects.requireNonNull(java.environment().get("CLASSPATH"));
        List<String> entries = new ArrayList<>(List.of(classPath.split(File.pathSeparator, -1)));
        List<String> libraries =
                entries.stream().filter(SharedClasses::isLibrary).toList();
        entries.removeAll(libraries);
        entries.addAll(0, libraries);
        java.environment().put("CLASSPATH", String.join(File.pathSeparator, entries));

        Path archive = archiveOf(libraries);
        if (Files.exists(archive)) {
            process.start(withOption(java, "-XX:SharedArchiveFile=" + archive));
        } else if (begun.add(archive)) {
            Path classes = createList();
            process.start(withOption(java, "-XX:DumpLoadedClassList=" + classes));
            var unused = process.onExit().thenRunAsync(() -> dumpOnce(libraries, classes, archive));
        } else {
            process.start(java);
        }
    }

    private static boolean isLibrary(String entry) {
        return entry.endsWith(".jar") && !new File(entry).getName().startsWith("raftify-");
    }

    /** The JVM ignores an archive if a library has been modified, so the name depends on those times. */
    private static Path archiveOf(List<String> libraries) {
        String identity = libraries.stream()
                .map(library -> library + new File(library).lastModified())
                .collect(Collectors.joining("\n", Runtime.version().toString(), ""));
        return DIRECTORY.resolve(UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8)) + ".jsa");
    }

    private static ProcessBuilder withOption(ProcessBuilder java, String option) {
        List<String> command = new ArrayList<>(java.command());
        // A wrapper can precede the JVM.
        command.add(command.indexOf(JAVA) + 1, option);
        return java.command(command);
    }

    private static Path createList() {
        try {
            return Files.createTempFile(Files.createDirectories(DIRECTORY), "classes", ".txt");
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Writes the archive, unless another JVM of the build does so. That takes as much CPU time as three starts. */
    private static void dumpOnce(List<String> libraries, Path classes, Path archive) {
        Path lockFile = Path.of(archive + ".lock");
        try (FileChannel channel = FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock lock = channel.tryLock()) {
            if (lock != null && !Files.exists(archive)) {
                dump(libraries, classes, archive);
            }
        } catch (IOException | UncheckedIOException failure) {
            System.err.println("Processes start more slowly, because " + archive + " could not be written: " + failure);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private static void dump(List<String> libraries, Path classes, Path archive)
            throws IOException, InterruptedException {
        // A kill can cut off the last line.
        String listed = Files.readString(classes);
        listed = listed.substring(0, listed.lastIndexOf('\n') + 1);
        // The JVM would search every library for the class of each of these lambdas, in vain.
        Files.write(
                classes,
                listed.lines()
                        .filter(line -> !line.startsWith("@lambda-proxy io/raftify/"))
                        .toList());

        Path unfinished = Path.of(classes + ".jsa");
        ProcessBuilder java = new ProcessBuilder(
                JAVA, "-Xshare:dump", "-XX:SharedClassListFile=" + classes, "-XX:SharedArchiveFile=" + unfinished);
        java.environment().put("CLASSPATH", String.join(File.pathSeparator, libraries));
        try (ChildProcess dump = new ChildProcess(Path.of(classes + ".log"), DUMP_TIMEOUT).start(java)) {
            if (!dump.exitsWithin(DUMP_TIMEOUT) || dump.exitCode() != 0) {
                throw new IOException("The JVM failed, or took more than " + DUMP_TIMEOUT + ". See " + dump.log());
            }
        }
        Files.move(unfinished, archive, StandardCopyOption.ATOMIC_MOVE);
    }
}
