package io.raftify.benchmarks.harness;

import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.PrintStream;
import java.io.Serializable;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/**
 * A JVM that runs the tasks that its parent sends, one at a time, and exits when the parent does.
 *
 * @param <H> the object that the child's main method passes to {@link #serve}
 */
public class ChildJvm<H> {

    /** Runs in the child. The result must be serializable. */
    public interface Task<H, T> extends Serializable {
        T run(H host) throws Exception;
    }

    /** A task without a result. */
    public interface Action<H> extends Serializable {
        void run(H host) throws Exception;
    }

    private record Failure(String text) implements Serializable {}

    private final String name;
    private final Path log;
    private final Process process;
    private final ObjectOutputStream tasks;
    private final ObjectInputStream replies;

    ChildJvm(String name, Class<H> main, String classPath, List<String> jvmOptions, List<String> arguments, Path log)
            throws IOException {
        this.name = name;
        this.log = log;
        process = start(main, classPath, jvmOptions, arguments, log);
        try {
            tasks = new ObjectOutputStream(process.getOutputStream());
            tasks.flush();
            replies = new ObjectInputStream(process.getInputStream());
        } catch (IOException failure) {
            process.destroyForcibly();
            throw new IOException(name + " did not start. See " + log, failure);
        }
    }

    static Process start(Class<?> main, String classPath, List<String> jvmOptions, List<String> arguments, Path log)
            throws IOException {
        // Standard output carries the replies, so the JVM must not write to it.
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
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

    /** The child's side. Never returns. */
    @SuppressWarnings("unchecked")
    static <H> void serve(Callable<H> startup) {
        PrintStream replies = System.out;
        System.setOut(System.err);
        try (ObjectOutputStream out = new ObjectOutputStream(replies);
                ObjectInputStream in = new ObjectInputStream(System.in)) {
            out.flush();
            H host = startup.call();
            while (true) {
                out.writeObject(reply((Task<H, ?>) in.readObject(), host));
                out.reset();
                out.flush();
            }
        } catch (Throwable failure) {
            failure.printStackTrace();
            // The members' threads would keep the process alive.
            Runtime.getRuntime().halt(1);
        }
    }

    private static <H> Object reply(Task<H, ?> task, H host) {
        try {
            return task.run(host);
        } catch (Exception | LinkageError failure) {
            failure.printStackTrace();
            return new Failure(failure.toString());
        }
    }

    public Process process() {
        return process;
    }

    /** Throws {@link IllegalStateException} if the task fails or the child exits. The child survives a failed task. */
    @SuppressWarnings("unchecked")
    public synchronized <T> T call(Task<H, T> task) {
        try {
            tasks.writeObject(task);
            tasks.reset();
            tasks.flush();
            Object reply = replies.readObject();
            if (reply instanceof Failure failure) {
                throw new IllegalStateException(name + ": " + failure.text() + ". See " + log);
            }
            return (T) reply;
        } catch (IOException | ClassNotFoundException failure) {
            throw new IllegalStateException(name + " exited. See " + log, failure);
        }
    }

    public void run(Action<H> action) {
        call(host -> {
            action.run(host);
            return true;
        });
    }

    /** Sends SIGKILL, and waits for the exit. */
    public void kill() {
        process.destroyForcibly().onExit().orTimeout(1, TimeUnit.MINUTES).join();
    }
}
