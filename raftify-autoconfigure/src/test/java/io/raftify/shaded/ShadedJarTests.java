package io.raftify.shaded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.CommandContext;
import io.raftify.member.FreePorts;
import io.raftify.replication.StoredMap;
import io.raftify.replication.bytecode.ApplicationCode;
import io.raftify.testing.ChildProcess;
import io.raftify.testing.Processes;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassWriter;
import org.springframework.util.FileSystemUtils;

/** Three processes of an application whose jar also holds the classes of raftify, so that these count in the id of its build. */
@NullMarked
@Tag("slow")
class ShadedJarTests {

    private static final List<String> MEMBERS = List.of("n1", "n2", "n3");
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    @TempDir
    Path directory;

    private final List<String> peers = MEMBERS.stream()
            .map(id -> "--raftify.cluster.peers." + id + "=127.0.0.1:" + FreePorts.one())
            .toList();
    private final Map<String, ChildProcess> members = new TreeMap<>();

    @AfterEach
    void killAll() {
        members.values().forEach(ChildProcess::kill);
        members.values().forEach(ChildProcess::awaitExit);
    }

    @Test
    void upgradeAfterAKillNamesTheSharedJarAndItsAdviceWorks() throws Exception {
        Path earlier = shade("earlier.jar", UnaryOperator.identity());
        Path upgraded = shade("upgraded.jar", ShadedJarTests::withAnotherConstant);
        MEMBERS.forEach(id -> start(id, earlier));
        long sales = sellThrough("n1");
        killAll();
        for (String id : MEMBERS) {
            // A kill under load loses the end of this record, with which another build could prove that it gives the
            // same results.
            FileSystemUtils.deleteRecursively(directory.resolve(id).resolve("replay"));
        }

        MEMBERS.forEach(id -> start(id, upgraded));
        assertThat(awaitAnswer("n1", "No running voter has the deciding build"))
                .contains("raftify is in the same jar as the replicated beans", "one member at a time");

        killAll();
        MEMBERS.forEach(id -> start(id, earlier));
        assertThat(sellThrough("n1")).isGreaterThan(sales);
        for (String id : MEMBERS) {
            sales = sellThrough(id);
            member(id).terminate();
            member(id).awaitExit();
            start(id, upgraded);
            assertThat(sellThrough(id)).isGreaterThan(sales);
        }
    }

    private long sellThrough(String id) {
        String answer = awaitAnswer(id, TillApplication.ANSWER + "sale ");
        return Long.parseLong(answer.substring(answer.lastIndexOf(' ') + 1));
    }

    private String awaitAnswer(String id, String part) {
        return await().atMost(PATIENCE)
                .until(
                        () -> {
                            member(id).tell("sell");
                            return member(id).awaitLine(TillApplication.ANSWER);
                        },
                        answer -> answer.contains(part));
    }

    private ChildProcess member(String id) {
        return members.computeIfAbsent(id, unused -> new ChildProcess(directory.resolve(id + ".log"), PATIENCE));
    }

    private void start(String id, Path jar) {
        List<String> arguments = new ArrayList<>(peers);
        arguments.addAll(List.of(
                "--raftify.node-id=" + id,
                "--raftify.data-dir=" + directory.resolve(id),
                "--raftify.storage.type=file",
                "--spring.main.web-application-type=none"));
        String classPath = jar + File.pathSeparator + Processes.classPath();
        member(id)
                .start(Processes.quickJava(List.of("-Xmx256m"), classPath, TillApplication.class.getName(), arguments));
    }

    /** Puts the application and the modules of raftify that it uses into one jar. */
    private Path shade(String name, UnaryOperator<byte[]> release) throws Exception {
        Path jar = directory.resolve(name);
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar))) {
            copyClasses(TillApplication.class, "io/raftify/shaded", UnaryOperator.identity(), out);
            for (Class<?> ofModule : List.of(CommandContext.class, ApplicationCode.class, StoredMap.class)) {
                copyClasses(ofModule, "io/raftify", release, out);
            }
        }
        return jar;
    }

    private static void copyClasses(Class<?> ofModule, String folder, UnaryOperator<byte[]> edit, JarOutputStream out)
            throws Exception {
        Path module = Path.of(
                ofModule.getProtectionDomain().getCodeSource().getLocation().toURI());
        if (Files.isDirectory(module)) {
            copyClasses(module, folder, edit, out);
            return;
        }
        try (FileSystem jar = FileSystems.newFileSystem(module)) {
            copyClasses(jar.getPath("/"), folder, edit, out);
        }
    }

    private static void copyClasses(Path root, String folder, UnaryOperator<byte[]> edit, JarOutputStream out)
            throws IOException {
        try (Stream<Path> files = Files.walk(root.resolve(folder))) {
            for (Path file : files.filter(ShadedJarTests::isClass).toList()) {
                out.putNextEntry(new JarEntry(root.relativize(file).toString().replace(File.separatorChar, '/')));
                out.write(edit.apply(Files.readAllBytes(file)));
            }
        }
    }

    /** Several modules can describe the same package. */
    private static boolean isClass(Path file) {
        return file.toString().endsWith(".class") && !file.endsWith("package-info.class");
    }

    /** Stands for another release, whose class files differ and behave the same. */
    private static byte[] withAnotherConstant(byte[] classFile) {
        ClassReader reader = new ClassReader(classFile);
        ClassWriter writer = new ClassWriter(reader, 0);
        writer.newUTF8("another release");
        reader.accept(writer, 0);
        return writer.toByteArray();
    }
}
