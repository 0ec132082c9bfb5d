package io.raftify.benchmarks.model;

import io.raftify.benchmarks.harness.Baseline;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.springframework.util.FileSystemUtils;

/** Generates applications of several sizes, and starts each as a member and as plain Spring Boot. */
public final class ModelBenchmarks {

    private static final int CLASSES_PER_BEAN = 10;
    private static final int ROUNDS = Integer.getInteger("rounds", 3);

    private static final String MEMBERS = """
        @ReplicatedState private final Map<Long, E#> all# = new HashMap<>();
        @ReplicatedCommand("save#") public E# save#(E# entity) { all#.put(entity.id, entity); return entity; }
        @ReplicatedQuery public E# find#(long id) { return all#.get(id); }
        """;

    private static final String SAVE_CYCLE = """
            E1 child = new E1();
            child.parent1 = new E0();
            child.parent1.children1.add(child);
            E1 saved = repository.save1(child);
            if (saved.parent1.children1.get(0) != saved) throw new AssertionError("The result lost its cycle");
            """;

    private ModelBenchmarks() {}

    public static void main(String[] sizes) throws IOException, InterruptedException {
        System.out.println(
                "| Classes | Process | Start, ms | CPU of the start, ms | First command, ms | Live heap, MB |\n|--:|---|--:|--:|--:|--:|");
        Baseline baseline = Baseline.fromEnvironment().orElse(null);
        String current = System.getProperty("java.class.path");
        Map<String, String> classPaths = new LinkedHashMap<>();
        classPaths.put(
                "Plain Spring Boot",
                Stream.of(current.split(File.pathSeparator, -1))
                        .filter(entry -> !entry.contains("raftify-autoconfigure"))
                        .collect(Collectors.joining(File.pathSeparator)));
        classPaths.put("Member", current);
        if (baseline != null) {
            classPaths.put("Member of the baseline", baseline.replaceRaftifyIn(current));
        }
        for (String size : sizes.length > 0 ? sizes : new String[] {"300", "3000"}) {
            Path directory = Files.createTempDirectory("raftify-model");
            try {

                generate(Integer.parseInt(size), directory);
                Map<String, List<long[]>> figures = new LinkedHashMap<>();
                for (int round = 0; round < ROUNDS; round++) {
                    for (Map.Entry<String, String> process : classPaths.entrySet()) {
                        figures.computeIfAbsent(process.getKey(), name -> new ArrayList<>())
                                .add(start(directory, process.getValue()));
                    }
                }
                figures.forEach((name, rounds) ->
                        System.out.println("| " + size + " | " + name + " | " + medians(rounds) + " |"));
            } finally {
                FileSystemUtils.deleteRecursively(directory);
            }
        }
    }

    /** Each class has 1.5 two-way associations, and every class leads to every other. */
    private static void generate(int classes, Path directory) throws IOException {
        List<StringBuilder> fields =
                Stream.generate(StringBuilder::new).limit(classes).toList();
        Random random = new Random(1);
        for (int link = 1; link < classes * 3 / 2; link++) {
            int child = link < classes ? link : random.nextInt(classes);
            int parent = random.nextInt(Math.min(link, classes));
            fields.get(child).append("E%d parent%d;".formatted(parent, link));
            fields.get(parent).append("List<E%d> children%d = new ArrayList<>();".formatted(child, link));
        }
        StringBuilder source = new StringBuilder("package shop; import java.util.*; import io.raftify.annotation.*;\n");
        for (int i = 0; i < classes; i++) {
            source.append(
                    "class E%d { long id; String name; java.time.Instant created; %s }\n".formatted(i, fields.get(i)));
        }
        for (int first = 0; first < classes; first += CLASSES_PER_BEAN) {
            source.append("@org.springframework.stereotype.Component class Repository%d {\n".formatted(first));
            IntStream.range(first, Math.min(classes, first + CLASSES_PER_BEAN))
                    .forEach(i -> source.append(MEMBERS.replace("#", String.valueOf(i))));
            source.append("}\n");
        }
        source.append("""
        @org.springframework.boot.autoconfigure.SpringBootApplication
        class Shop {
            @org.springframework.context.annotation.Bean
            Runnable firstCommand(Repository0 repository) {
                return () -> {
                    %s
                };
            }
        }
        """.formatted(SAVE_CYCLE));
        Path file = Files.writeString(directory.resolve("Shop.java"), source);
        if (ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-d",
                                directory.toString(),
                                "-proc:none",
                                "-parameters",
                                "-cp",
                                System.getProperty("java.class.path"),
                                file.toString())
                != 0) {
            throw new IllegalStateException("The generated application does not compile; see the errors above.");
        }
    }

    private static long[] start(Path application, String classPath) throws IOException, InterruptedException {
        Path run = Files.createTempDirectory(application, "run");
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }

        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx512m",
                        "-cp",
                        application + File.pathSeparator + classPath,
                        ModelProcess.class.getName(),
                        run.resolve("figures").toString(),
                        "--spring.grpc.server.enabled=false",
                        "--raftify.node-id=n1",
                        "--raftify.cluster.name=model",
                        "--raftify.cluster.peers.n1=127.0.0.1:" + port,
                        "--raftify.data-dir=" + run.resolve("data"))
                .redirectErrorStream(true)
                .redirectOutput(run.resolve("log").toFile())
                .start();
        try {
            if (!process.waitFor(10, TimeUnit.MINUTES) || process.exitValue() != 0) {
                throw new IllegalStateException(
                        "The application failed or did not end:\n" + Files.readString(run.resolve("log")));
            }
        } finally {
            process.destroyForcibly();
        }
        return Files.readAllLines(run.resolve("figures")).stream()
                .mapToLong(Long::parseLong)
                .toArray();
    }

    private static String medians(List<long[]> rounds) {
        return IntStream.range(0, rounds.get(0).length)
                .mapToObj(column -> rounds.stream()
                        .map(round -> round[column])
                        .sorted()
                        .toList()
                        .get(rounds.size() / 2)
                        .toString())
                .collect(Collectors.joining(" | "));
    }
}
