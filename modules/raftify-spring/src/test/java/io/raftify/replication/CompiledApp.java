package io.raftify.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.convert.ValueConverter;
import io.raftify.internal.FormatFeature;
import io.raftify.replication.state.StateDigests;
import io.raftify.testnode.SingleMemberNode;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.assertj.core.api.ThrowingConsumer;
import org.jspecify.annotations.NullMarked;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.util.ClassUtils;

/** One version of an application, compiled from the members of its class {@code shop.App} into a class loader of its own. */
@NullMarked
public final class CompiledApp {

    private static final String IMPORTS =
            "package shop; import java.util.*; import java.util.concurrent.atomic.*; import java.math.*; import io.raftify.annotation.*; import io.raftify.convert.*; import io.raftify.replication.*;";

    private final ClassLoader loader;

    /** Registers the converters with these simple names. */
    public CompiledApp(Path parent, String members, String... converters) throws IOException {
        this(parent, List.of(), members, converters);
    }

    public CompiledApp(Path parent, List<Path> jars, String members, String... converters) throws IOException {
        Path directory = compile(parent, "App", IMPORTS + "public class App {" + members + "}", jars);
        Files.writeString(
                Files.createDirectory(directory.resolve("META-INF")).resolve("spring.factories"),
                Stream.of(converters)
                        .map("shop.App$"::concat)
                        .collect(Collectors.joining(",", ValueConverter.class.getName() + "=", "")));
        List<URL> urls = new ArrayList<>(List.of(directory.toUri().toURL()));
        for (Path jar : jars) {
            urls.add(jar.toUri().toURL());
        }
        loader = new URLClassLoader(urls.toArray(URL[]::new), getClass().getClassLoader());
    }

    /** Compiles one source file into a jar. */
    public static Path jar(Path parent, String name, String source) throws IOException {
        Path jar = parent.resolve(name + ".jar");
        String classes = compile(parent, name, source, List.of()).toString();
        assertThat(java.util.spi.ToolProvider.findFirst("jar")
                        .orElseThrow()
                        .run(System.out, System.err, "cf", jar.toString(), "-C", classes, "."))
                .isZero();
        return jar;
    }

    private static Path compile(Path parent, String name, String text, List<Path> jars) throws IOException {
        Path directory = Files.createTempDirectory(parent, "app");
        Path source = Files.writeString(directory.resolve(name + ".java"), text);
        String classPath = jars.stream().map(jar -> jar + File.pathSeparator).collect(Collectors.joining())
                + System.getProperty("java.class.path");
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        null,
                        errors,
                        "-proc:none",
                        "-parameters",
                        "-cp",
                        classPath,
                        "-d",
                        directory.toString(),
                        source.toString());
        assertThat(status).as(errors.toString(StandardCharsets.UTF_8)).isZero();
        return directory;
    }

    public Class<?> type(String name) {
        return ClassUtils.resolveClassName("shop.App$" + name, loader);
    }

    public ApplicationContextRunner context(String... beans) {
        return ReplicationTestSupport.context(Stream.of(beans).map(this::type).toArray(Class<?>[]::new))
                .withClassLoader(loader);
    }

    /** Starts a member with one bean, at the highest format level. */
    public void run(String bean, ThrowingConsumer<Running> test) {
        run(context(bean), bean, test);
    }

    public void run(ApplicationContextRunner runner, String bean, ThrowingConsumer<Running> test) {
        runner.run(context -> {
            SingleMemberNode node = CallSuite.member(context).getBean(SingleMemberNode.class);
            node.setFormatLevel(FormatFeature.highestLevel());
            test.acceptThrows(new Running(context, node, context.getBean(type(bean))));
        });
    }

    /** Calls a static method of a class. */
    public Object call(String type, String method, Object... arguments) {
        return Objects.requireNonNullElse(
                ReflectionTestUtils.<Object>invokeMethod(type(type), method, arguments), "nothing");
    }

    public record Running(ApplicationContext context, SingleMemberNode node, Object bean) {
        public Object call(String method, Object... arguments) {
            return Objects.requireNonNullElse(
                    ReflectionTestUtils.<Object>invokeMethod(bean, method, arguments), "nothing");
        }

        /** The digests by which members compare their state. */
        public List<String> digests() {
            return new StateDigests(CallSuite.member(context)
                            .getBean(ReplicatedBeans.class)
                            .parts()
                            .state)
                    .capture().digests().values().stream()
                            .map(HexFormat.of()::formatHex)
                            .toList();
        }
    }
}
