package io.raftify.storage.lmdb;

import io.raftify.node.NodeStartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Loads the LMDB library that lmdbjava bundles. */
final class NativeLibrary {
    private NativeLibrary() {}

    /** Whether a library is bundled for this platform, and can be executed where it is extracted. */
    static boolean isOrdinaryHost() {
        String platform = System.getProperty("os.name") + " " + System.getProperty("os.arch");
        if (!platform.matches("(Linux|Mac.*) (amd64|x86_64|aarch64)|Windows.* amd64")
                || System.getProperty("lmdbjava.native.lib") != null
                || System.getProperty("lmdbjava.extract.dir") != null) {
            return false;
        }
        try {
            Path probe = Files.createTempFile("raftify-", ".probe");
            try {
                return probe.toFile().setExecutable(true) && Files.isExecutable(probe);
            } finally {
                Files.delete(probe);
            }
        } catch (IOException unwritable) {
            return false;
        }
    }

    static void load() {
        // lmdbjava extracts the library through the context class loader, which may not see its jar.
        Thread thread = Thread.currentThread();
        ClassLoader original = thread.getContextClassLoader();
        thread.setContextClassLoader(NativeLibrary.class.getClassLoader());
        try {
            org.lmdbjava.Meta.version();
        } catch (LinkageError e) {
            throw new NodeStartException(
                    NodeStartException.Reason.ENGINE,
                    "The native LMDB library could not be loaded on " + System.getProperty("os.name") + " "
                            + System.getProperty("os.arch")
                            + " from "
                            + System.getProperty("lmdbjava.extract.dir", System.getProperty("java.io.tmpdir")) + ": "
                            + (e.getCause() == null ? e : e.getCause())
                            + ". Set -Djava.io.tmpdir (and -Dlmdbjava.extract.dir, if used) to a writable directory"
                            + " that is not mounted noexec. On a platform without a bundled library, install LMDB 0.9"
                            + " and set -Dlmdbjava.native.lib to its path.",
                    e);
        } finally {
            thread.setContextClassLoader(original);
        }
    }
}
