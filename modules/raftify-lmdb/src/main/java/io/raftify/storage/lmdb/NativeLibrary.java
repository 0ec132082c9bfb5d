package io.raftify.storage.lmdb;

import io.raftify.internal.DataLayout;
import io.raftify.node.NodeStartException;
import io.raftify.storage.DurableFiles;
import io.raftify.storage.ExtractionDirectory;
import io.raftify.storage.OwnerOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.commons.io.FileUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads the LMDB library that lmdbjava bundles. */
final class NativeLibrary {

    private static final Logger log = LoggerFactory.getLogger(NativeLibrary.class);

    private static final String EXTRACT_DIR = "lmdbjava.extract.dir";

    /** lmdbjava calls LMDB through jffi, which extracts a library too. Each reads its property once, when it is initialized. */
    private static final List<String> EXTRACT_DIRS = List.of(EXTRACT_DIR, "jffi.extract.dir");

    private static boolean loaded;

    /** Only the first attempt to load the library fails with the original cause. */
    private static boolean accessDenied;

    private NativeLibrary() {}

    /** Whether a library is bundled for this platform, and can be executed where it is extracted. */
    static boolean isOrdinaryHost() {
        String platform = System.getProperty("os.name") + " " + System.getProperty("os.arch");
        return platform.matches("(Linux|Mac.*) (amd64|x86_64|aarch64)|Windows.* amd64")
                && System.getProperty("lmdbjava.native.lib") == null
                && System.getProperty(EXTRACT_DIR) == null
                && allowsExecution(temporaryDirectory());
    }

    private static Path temporaryDirectory() {
        return Path.of(System.getProperty("java.io.tmpdir"));
    }

    private static boolean allowsExecution(Path directory) {
        try {
            Path probe = Files.createTempFile(directory, "raftify-", ".probe");
            try {
                return probe.toFile().setExecutable(true) && Files.isExecutable(probe);
            } finally {
                Files.delete(probe);
            }
        } catch (IOException unwritable) {
            return false;
        }
    }

    /** Extracts to the data directory if the temporary directory is read-only or mounted {@code noexec}. */
    static synchronized void load(Path dataDir) {
        if (loaded || allowsExecution(temporaryDirectory())) {
            load();
            return;
        }
        Path directory = dataDir.resolve(DataLayout.NATIVE).toAbsolutePath();
        List<String> unset = EXTRACT_DIRS.stream()
                .filter(name -> System.getProperty(name) == null)
                .toList();
        try {
            Files.createDirectories(directory, OwnerOnly.directory(directory));
            unset.forEach(name -> System.setProperty(name, directory.toString()));
        } catch (IOException unwritable) {
            log.warn("The native LMDB library cannot be extracted to {}: {}", directory, unwritable.toString());
        }
        try {
            load();
        } finally {
            unset.forEach(System::clearProperty);
            delete(directory);
        }
    }

    /** A loaded library needs no file. Windows refuses to delete it, so the next start does. */
    private static void delete(Path directory) {
        try {
            for (Path file : DurableFiles.list(directory)) {
                if (String.valueOf(file.getFileName()).matches("(lmdbjava-|jffi|raftify-native-).*")
                        && !FileUtils.deleteQuietly(file.toFile())) {
                    log.debug("{} is in use, and is left for the next start to delete", file);
                }
            }
            Files.delete(directory);
        } catch (IOException notDeleted) {
            log.debug("{} is left for the next start to delete", directory, notDeleted);
        }
    }

    /** lmdbjava would delete its library only at a regular exit. jffi deletes its own as soon as it is loaded. */
    static synchronized void load() {
        if (loaded) {
            return;
        }
        String configured = System.getProperty(EXTRACT_DIR);
        Path parent = configured == null ? temporaryDirectory() : Path.of(configured);
        try (ExtractionDirectory directory = ExtractionDirectory.createIn(parent)) {
            System.setProperty(EXTRACT_DIR, directory.path().toString());
            link(parent);
        } catch (IOException unwritable) {
            // An installed library needs no directory. Otherwise this fails with the advice.
            link(parent);
        } finally {
            if (configured == null) {
                System.clearProperty(EXTRACT_DIR);
            } else {
                System.setProperty(EXTRACT_DIR, configured);
            }
        }
    }

    private static void link(Path extractedTo) {
        // lmdbjava extracts the library through the context class loader, which may not see its jar.
        Thread thread = Thread.currentThread();
        ClassLoader original = thread.getContextClassLoader();
        thread.setContextClassLoader(NativeLibrary.class.getClassLoader());
        try {
            org.lmdbjava.Meta.version();
            loaded = true;
        } catch (LinkageError e) {
            // jffi keeps only the text of the JVM's exception.
            accessDenied |= String.valueOf(e.getCause()).contains(IllegalCallerException.class.getName());
            throw new NodeStartException(
                    NodeStartException.Reason.ENGINE,
                    "The native LMDB library could not be loaded on " + System.getProperty("os.name") + " "
                            + System.getProperty("os.arch")
                            + " from "
                            + extractedTo + ": "
                            + (e.getCause() == null ? e : e.getCause())
                            + ". " + advice(),
                    e);
        } finally {
            thread.setContextClassLoader(original);
        }
    }

    private static String advice() {
        if (accessDenied) {
            return "This JVM denies native access. Start it with --enable-native-access=ALL-UNNAMED.";
        }
        return "Set -Djava.io.tmpdir (and -Dlmdbjava.extract.dir, if used) to a writable directory"
                + " that is not mounted noexec. On a platform without a bundled library, install LMDB 0.9"
                + " and set -Dlmdbjava.native.lib to its path.";
    }
}
