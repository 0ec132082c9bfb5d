package io.raftify.compatibility;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/** Reads and writes sets of files, keyed by relative path. */
final class Archives {

    private Archives() {}

    /** Reads the selected files of a directory or zip file. */
    static Map<String, byte[]> read(Path source, Predicate<String> selected) throws IOException {
        Map<String, byte[]> files = new TreeMap<>();
        if (Files.isDirectory(source)) {
            try (Stream<Path> paths = Files.walk(source)) {
                for (Path file : paths.filter(Files::isRegularFile).toList()) {
                    String name = source.relativize(file).toString().replace(File.separatorChar, '/');
                    if (selected.test(name)) {
                        files.put(name, Files.readAllBytes(file));
                    }
                }
            }
        } else {
            try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(source))) {
                for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                    if (!entry.isDirectory() && selected.test(entry.getName())) {
                        files.put(entry.getName(), zip.readAllBytes());
                    }
                }
            }
        }
        return files;
    }

    /** Equal files give an identical archive. */
    static Path write(Path archive, Map<String, byte[]> files) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(archive))) {
            for (Map.Entry<String, byte[]> file : new TreeMap<>(files).entrySet()) {
                ZipEntry entry = new ZipEntry(file.getKey());
                entry.setTimeLocal(LocalDateTime.of(2000, 1, 1, 0, 0));
                zip.putNextEntry(entry);
                zip.write(file.getValue());
            }
        }
        return archive;
    }

    static void extract(Path archive, Path directory) throws IOException {
        for (Map.Entry<String, byte[]> file : read(archive, name -> true).entrySet()) {
            Path target = directory.resolve(file.getKey());
            Files.createDirectories(target.getParent());
            Files.write(target, file.getValue());
        }
    }
}
