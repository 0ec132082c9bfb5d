package io.raftify.benchmarks.harness;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The parent's side of a {@link Host}. */
public final class HostProcess extends ChildJvm<Host> {

    public static final String CLASS_PATH = System.getProperty("java.class.path");

    private final Path log;

    public HostProcess(List<String> jvmOptions, List<String> arguments, Path log) throws IOException {
        this(CLASS_PATH, jvmOptions, arguments, log);
    }

    public HostProcess(String classPath, List<String> jvmOptions, List<String> arguments, Path log) throws IOException {
        super("A member", Host.class, classPath, withDefaults(jvmOptions), arguments, log);
        this.log = log;
    }

    /** The class path of this build or of a baseline. Like the starter, it lacks the coordination module. */
    public static String starterClassPath(@Nullable Baseline baseline) {
        String all = baseline == null ? CLASS_PATH : baseline.replaceRaftifyIn(CLASS_PATH);
        return Stream.of(all.split(File.pathSeparator, -1))
                .filter(entry -> !entry.matches(".*/raftify-coordination[^/]*(\\.jar|/target/classes)"))
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** Starts another system's member with the options of a host. */
    public static Process launch(
            Class<?> main, String classPath, List<String> jvmOptions, List<String> arguments, Path log)
            throws IOException {
        return start(main, classPath, withDefaults(jvmOptions), arguments, log);
    }

    private static List<String> withDefaults(List<String> jvmOptions) {
        return Stream.concat(Stream.of("-Xmx256m", "-XX:+ExitOnOutOfMemoryError"), jvmOptions.stream())
                .toList();
    }

    public static void killChildrenAtExit() {
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
    }

    public void awaitServing() throws Exception {
        Await.until("a member to serve; see " + log, () -> call(Host::serves));
    }
}
