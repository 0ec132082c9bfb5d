package io.raftify.benchmarks.occasion;

import io.raftify.benchmarks.report.Fact;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Commands that each change one element, of as many as there are, with the settings that an application begins with. */
public final class StateSize {

    private static final String GROUP = "Commands and the size of the state: one member, 32 callers, a map of accounts";
    private static final String HEAP = "-Xmx2g";

    private StateSize() {}

    /** @param sizes the first is what the others are held against */
    public static List<Fact> measure(List<Integer> sizes, int seconds, String classPath, Path work)
            throws IOException, InterruptedException {
        List<Fact> facts = new ArrayList<>();
        for (String values : List.of("immutable", "mutable")) {
            double least = 0;
            for (int size : sizes) {
                Path data = Files.createDirectories(work.resolve("state-" + values + "-" + size));
                String[] figures = Child.run(
                                classPath,
                                data,
                                StateSizeMain.class,
                                HEAP,
                                data.toString(),
                                values,
                                Integer.toString(size),
                                Integer.toString(seconds))
                        .split(" ", -1);
                double rate = Double.parseDouble(figures[0]);
                least = least == 0 ? rate : least;
                facts.add(new Fact(
                        GROUP,
                        String.format(Locale.ROOT, "%,d %s", size, values),
                        String.format(
                                Locale.ROOT,
                                "%,.0f a second, %.2f of the first; longest wait %s ms; snapshots: %s",
                                rate,
                                rate / least,
                                figures[1],
                                figures[2])));
            }
        }
        return facts;
    }
}
