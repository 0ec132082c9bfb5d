package com.example.values;

import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;

/** Runs all cases on the release in its class loader. */
public final class Observer {

    private Observer() {}

    /** Writes the {@link Observation#FILE} in the directory. */
    public static void run(int cases, Path directory) throws Exception {
        LoggedWarnings log = LoggedWarnings.install();
        try (Writer out =
                Files.newBufferedWriter(Files.createDirectories(directory).resolve(Observation.FILE))) {
            for (int number = 0; number < cases; number++) {
                Case tested = Class.forName(Case.CLASS_PREFIX + number)
                        .asSubclass(Case.class)
                        .getConstructor()
                        .newInstance();
                Journal journal = new Journal(number);
                new CaseRun(tested, journal, log, directory.resolve("replay-" + number)).run();
                for (Observation observation : journal.observations()) {
                    out.write(observation.toLine() + "\n");
                }
            }
        }
    }
}
