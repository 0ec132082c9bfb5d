package io.raftify.compatibility.generated;

import io.raftify.convert.ValueConverter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;

/** Builds the application that consists of the cases of one round. */
public final class CaseCompiler {

    private CaseCompiler() {}

    /** Writes the sources and the classes below the directory, and returns the class path entry. */
    public static Path compile(List<GeneratedCase> cases, String classPath, Path directory) throws IOException {
        Path sources = Files.createDirectories(directory.resolve("sources"));
        Path classes = Files.createDirectories(directory.resolve("application"));
        List<String> arguments = new ArrayList<>(
                List.of("-proc:none", "-parameters", "-encoding", "UTF-8", "-cp", classPath, "-d", classes.toString()));
        for (GeneratedCase each : cases) {
            String simpleName = each.className().substring(each.className().lastIndexOf('.') + 1);
            arguments.add(Files.writeString(sources.resolve(simpleName + ".java"), each.source())
                    .toString());
        }
        ByteArrayOutputStream messages = new ByteArrayOutputStream();
        if (ToolProvider.getSystemJavaCompiler().run(null, messages, messages, arguments.toArray(String[]::new)) != 0) {
            throw new IllegalStateException(
                    "The generated sources do not compile:\n" + messages.toString(Charset.defaultCharset()));
        }
        registerConverters(cases, classes);
        return classes;
    }

    private static void registerConverters(List<GeneratedCase> cases, Path classes) throws IOException {
        String converters =
                cases.stream().flatMap(each -> each.converterNames().stream()).collect(Collectors.joining(","));
        Path factories = Files.createDirectories(classes.resolve("META-INF")).resolve("spring.factories");
        Files.writeString(factories, ValueConverter.class.getName() + "=" + converters + "\n");
    }
}
