package io.raftify.benchmarks.harness;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The servers of another system. They share one log, which lies beside the directory of their data. */
final class ServerProcesses {

    private final String system;
    private final File log;
    private final List<Process> servers = new ArrayList<>();

    ServerProcesses(String system, Path directory) {
        this.system = system;
        this.log = new File(directory + ".log");
    }

    /** Starts a server, which must keep running. */
    void serve(ProcessBuilder server) throws IOException {
        servers.add(launch(server));
    }

    /** Starts a program that writes to the log. */
    Process launch(ProcessBuilder program) throws IOException {
        return program.redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log))
                .start();
    }

    void requireRunning() throws IOException {
        if (!servers.stream().allMatch(Process::isAlive)) {
            throw new IOException(system + " exited. See " + log);
        }
    }

    List<Process> all() {
        return List.copyOf(servers);
    }

    File log() {
        return log;
    }
}
