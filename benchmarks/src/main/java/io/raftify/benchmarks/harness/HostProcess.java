package io.raftify.benchmarks.harness;

import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The parent's side of a {@link Host}. */
public final class HostProcess {

    public static final String CLASS_PATH = System.getProperty("java.class.path");

    private final Process process;
    private final Path log;
    private final ObjectOutputStream tasks;
    private final ObjectInputStream replies;

    public HostProcess(List<String> jvmOptions, List<String> arguments, Path log) throws IOException {
        this(CLASS_PATH, jvmOptions, arguments, log);
    }

    HostProcess(String classPath, List<String> jvmOptions, List<String> arguments, Path log) throws IOException {
        this.log = log;
        process = launch(Host.class, classPath, jvmOptions, arguments, log);
        try {
            tasks = new ObjectOutputStream(process.getOutputStream());
            tasks.flush();
            replies = new ObjectInputStream(process.getInputStream());
        } catch (IOException failure) {
            process.destroyForcibly();
            throw new IOException("A member did not start. See " + log, failure);
        }
    }

    public static Process launch(
            Class<?> main, String classPath, List<String> jvmOptions, List<String> arguments, Path log)
            throws IOException {
        // Standard output carries the replies, so the JVM must not write to it.
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:+DisplayVMOutputToStderr",
                "-Xlog:disable",
                "-Xlog:all=warning:stderr"));
        command.addAll(jvmOptions);
        command.addAll(List.of("-cp", classPath, main.getName()));
        command.addAll(arguments);
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
    }

    public static void killChildrenAtExit() {
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
    }

    public Process process() {
        return process;
    }

    @SuppressWarnings("unchecked")
    public <T> T call(Host.Task<T> task) throws IOException {
        try {
            tasks.writeObject(task);
            tasks.reset();
            tasks.flush();
            return (T) replies.readObject();
        } catch (IOException | ClassNotFoundException failure) {
            throw new IOException("A member exited. See " + log, failure);
        }
    }

    public void run(Host.Action action) throws IOException {
        call(host -> {
            action.run(host);
            return true;
        });
    }

    public void awaitServing() throws Exception {
        Await.until("a member to serve; see " + log, () -> call(Host::serves));
    }

    public void kill() {
        process.destroyForcibly().onExit().orTimeout(1, TimeUnit.MINUTES).join();
    }
}
