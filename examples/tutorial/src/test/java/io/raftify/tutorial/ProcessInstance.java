package io.raftify.tutorial;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.cards.CardsApplication;
import io.raftify.testing.ChildProcess;
import io.raftify.testing.Processes;
import io.raftify.testing.QuickStart;
import java.io.File;
import java.nio.file.Path;
import java.util.List;

/** An instance in its own JVM, as on the page. */
record ProcessInstance(ChildProcess process) implements Instance {

    private static final List<String> OPTIONS = QuickStart.options("-Xmx256m");

    static Instance start(Path directory, Path log, Path classes, List<String> arguments) {
        String classPath = classes + File.pathSeparator + Project.libraries();
        ProcessBuilder java = Processes.java(OPTIONS, classPath, CardsApplication.class, arguments)
                .directory(directory.toFile());
        return new ProcessInstance(new ChildProcess(log, PATIENCE).start(java));
    }

    @Override
    public void assertAlive() {
        assertThat(process.isAlive())
                .as("The process is alive; see %s", process.log())
                .isTrue();
    }

    @Override
    public void stop() {
        process.terminate();
        process.awaitExit();
    }

    @Override
    public void crash() {
        process.close();
    }
}
