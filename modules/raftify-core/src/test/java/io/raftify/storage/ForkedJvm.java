package io.raftify.storage;

import io.raftify.testing.Processes;
import io.raftify.testing.QuickStart;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Another JVM with this one's class path, whose output is read line by line. */
public final class ForkedJvm implements AutoCloseable {

    private final Process process;
    private final BufferedReader output;

    private ForkedJvm(Process process) {
        this.process = process;
        this.output = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    }

    public static ForkedJvm run(Class<?> main, List<String> options, Object... arguments) throws IOException {
        List<String> all = new ArrayList<>(QuickStart.options("-Xmx128m"));
        all.addAll(options);
        return new ForkedJvm(Processes.java(all, main, List.of(arguments)).start());
    }

    public long pid() {
        return process.pid();
    }

    /** The next line that begins so; null at the end of the output. */
    public String lineStartingWith(String begin) {
        StringBuilder others = new StringBuilder();
        try {
            String line = output.readLine();
            while (line != null && !line.startsWith(begin)) {
                others.append(line).append('\n');
                line = output.readLine();
            }
            if (line == null && others.length() > 0) {
                System.out.println("pid " + process.pid() + " said: " + others);
            }
            return line;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** As kill -9 does. Through the handle, which leaves open what the process has said. */
    public void kill() {
        process.toHandle().destroyForcibly();
    }

    public int awaitEnd() throws InterruptedException {
        if (!process.waitFor(30, TimeUnit.SECONDS)) {
            throw new IllegalStateException("pid " + process.pid() + " does not end");
        }
        return process.exitValue();
    }

    @Override
    public void close() throws InterruptedException {
        kill();
        awaitEnd();
    }
}
