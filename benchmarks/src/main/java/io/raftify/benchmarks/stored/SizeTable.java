package io.raftify.benchmarks.stored;

import io.raftify.benchmarks.harness.Timing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A Markdown table with a column for each size of the map, and one that divides the last by the first. */
final class SizeTable {

    private record Cell(double value, String text) {}

    private final List<Integer> sizes;
    private final Map<String, Map<Integer, Cell>> rows = new LinkedHashMap<>();

    SizeTable(List<Integer> sizes) {
        this.sizes = sizes;
    }

    /** The cells of one size. Each is also printed as it arrives. */
    final class Column {

        private final int entries;

        Column(int entries) {
            this.entries = entries;
        }

        int entries() {
            return entries;
        }

        void add(String figure, double value) {
            add(figure, value, "");
        }

        void add(String figure, double value, String remark) {
            String text =
                    (value < 100 ? "%.2f" : "%,.0f").formatted(value) + (remark.isEmpty() ? "" : " (" + remark + ")");
            rows.computeIfAbsent(figure, unused -> new TreeMap<>()).put(entries, new Cell(value, text));
            System.out.printf("%,d entries: %s: %s%n", entries, figure, text);
        }

        void addPerEntry(String operation, Timing timing) {
            add(
                    operation + ", microseconds per entry",
                    timing.nanos() / 1e3 / timing.entries(),
                    "%,d in %.1f s".formatted(timing.entries(), timing.nanos() / 1e9));
        }
    }

    void write(Path file, String setup) throws IOException {
        List<String> lines = new ArrayList<>(List.of(setup, ""));
        lines.add(sizes.stream()
                .map("%,d entries"::formatted)
                .collect(Collectors.joining(" | ", "| Figure | ", " | Last / first |")));
        lines.add("|---|" + "---:|".repeat(sizes.size() + 1));
        rows.forEach((figure, cells) -> {
            Cell first = cells.get(sizes.get(0));
            Cell last = cells.get(sizes.get(sizes.size() - 1));
            String growth = sizes.size() == 1 || first == null || last == null
                    ? ""
                    : "%.2f".formatted(last.value() / first.value());
            lines.add(sizes.stream()
                    .map(size -> cells.getOrDefault(size, new Cell(0, "")).text())
                    .collect(Collectors.joining(" | ", "| " + figure + " | ", " | " + growth + " |")));
        });
        Files.write(file, lines);
        System.out.println();
        lines.forEach(System.out::println);
        System.out.println("Written to " + file);
    }
}
