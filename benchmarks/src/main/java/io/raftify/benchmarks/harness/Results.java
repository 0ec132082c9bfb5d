package io.raftify.benchmarks.harness;

import io.raftify.benchmarks.contender.Measurement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A Markdown table. Rows are also printed as they arrive. */
public final class Results {

    private final List<String> lines = new ArrayList<>(List.of("| Figure | Measured |", "|---|---|"));

    public void add(String figure, String measured) {
        String line = "| " + figure + " | " + measured + " |";
        lines.add(line);
        System.out.println(line);
    }

    public void write(Path file) throws IOException {
        Files.write(file, lines);
        System.out.println();
        lines.forEach(System.out::println);
        System.out.println("Written to " + file);
    }

    public static String describe(Measurement result) {
        return "%,.0f calls/s, median %.2f ms, p99 %.1f ms, max %.0f ms, %d failed%s"
                .formatted(
                        result.throughput(),
                        result.micros(50) / 1e3,
                        result.micros(99) / 1e3,
                        result.micros(100) / 1e3,
                        result.failures(),
                        result.note() == null ? "" : " (" + result.note() + ")");
    }
}
