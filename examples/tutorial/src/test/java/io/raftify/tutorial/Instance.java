package io.raftify.tutorial;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** An instance of the service that is starting or running. */
interface Instance {

    /** The bound of every wait, generous enough for a loaded machine. */
    Duration PATIENCE = Duration.ofMinutes(3);

    /** Fails if the instance did not start or has exited. */
    void assertAlive();

    void stop();

    void crash();

    /** Starts an instance without waiting for it. */
    interface Launcher {

        /** The directory holds the classes and resources of one build of the service. */
        Instance start(String nodeId, Path classes, List<String> arguments) throws IOException;
    }
}
