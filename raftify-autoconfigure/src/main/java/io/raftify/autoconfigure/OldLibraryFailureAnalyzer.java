package io.raftify.autoconfigure;

import java.lang.module.ModuleDescriptor.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Explains a start that has failed because the application's protobuf, gRPC or Netty is too old for raftify. It refuses no version in
 * advance, because an older one often works. The cause is never certain, because an error inside such a library can also come from one
 * of its own dependencies.
 */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class OldLibraryFailureAnalyzer implements FailureAnalyzer {

    /**
     * A library that raftify shares with the application.
     *
     * @param classes one class of each jar that raftify needs. The jars can have different versions
     */
    private record Library(String name, String rootPackage, String workingVersion, String bom, List<String> classes) {}

    private static final List<Library> LIBRARIES = List.of(
            new Library(
                    "protobuf",
                    "com.google.protobuf",
                    "4.33.0",
                    "com.google.protobuf:protobuf-bom",
                    List.of("ByteString")),
            new Library(
                    "Netty",
                    "io.netty",
                    "4.2.18.Final",
                    "io.netty:netty-bom",
                    List.of(
                            "util.Version",
                            "buffer.ByteBuf",
                            "channel.Channel",
                            "handler.ssl.SslContext",
                            "handler.codec.http2.Http2Headers")),
            new Library(
                    "gRPC",
                    "io.grpc",
                    "1.84.1",
                    "io.grpc:grpc-bom",
                    List.of(
                            "Status",
                            "internal.GrpcUtil",
                            "netty.NettyServerBuilder",
                            "protobuf.ProtoUtils",
                            "stub.ClientCalls")));

    private static final Pattern VERSION_OF_JAR = Pattern.compile("-(\\d+\\.\\d+\\.\\d+(\\.Final)?)\\.jar!");
    private static final String OWN_PACKAGE = "io.raftify.";
    private static final int MAX_CAUSES = 100;

    @Override
    public @Nullable FailureAnalysis analyze(Throwable failure) {
        return Stream.iterate(failure, cause -> cause != null, Throwable::getCause)
                .limit(MAX_CAUSES)
                .filter(OldLibraryFailureAnalyzer::isVersionConflict)
                .flatMap(conflict -> LIBRARIES.stream().flatMap(library -> blame(library, conflict).stream()))
                .findFirst()
                .orElse(null);
    }

    /** A failed initializer says nothing itself, but its cause can. */
    private static boolean isVersionConflict(Throwable cause) {
        return (cause instanceof LinkageError && !(cause instanceof ExceptionInInitializerError))
                || cause.getClass().getSimpleName().equals("ProtobufRuntimeVersionException");
    }

    private Optional<FailureAnalysis> blame(Library library, Throwable conflict) {
        if (!isInvolved(library, conflict)) {
            return Optional.empty();
        }
        return oldestVersionOf(library)
                .filter(found -> found.compareTo(Version.parse(library.workingVersion())) < 0)
                .map(found -> new FailureAnalysis(
                        "raftify cannot start. The cause may be that the application has " + library.name() + " "
                                + found
                                + ", which is too old. raftify works with " + library.workingVersion()
                                + " and later. The error was:" + System.lineSeparator() + System.lineSeparator()
                                + "    " + conflict,
                        "Remove the older version of " + library.name() + " from your build. If a BOM sets that"
                                + " version, import " + library.bom() + ":" + library.workingVersion()
                                + " or later. Put it before that BOM in Maven, and after it with Gradle's"
                                + " dependency management plugin. If the error names a class of another library, such as"
                                + " Guava, update that library first.",
                        conflict));
    }

    /** Whether the conflict arose in a call by raftify, and the library appears in its message or in the frames of that call. */
    private static boolean isInvolved(Library library, Throwable conflict) {
        List<String> names = new ArrayList<>();
        names.add(String.valueOf(conflict.getMessage()).replace('/', '.'));
        for (StackTraceElement frame : conflict.getStackTrace()) {
            if (frame.getClassName().startsWith(OWN_PACKAGE)) {
                return names.stream().anyMatch(name -> name.contains(library.rootPackage()));
            }
            names.add(frame.getClassName());
        }
        return false;
    }

    /** Takes the versions from the names of the jars, because the libraries have no common way to report theirs. */
    private Optional<Version> oldestVersionOf(Library library) {
        return library.classes().stream()
                .map(name -> (library.rootPackage() + "." + name).replace('.', '/') + ".class")
                .flatMap(file -> Stream.ofNullable(getClass().getResource("/" + file)))
                .flatMap(location -> VERSION_OF_JAR.matcher(location.toString()).results())
                .map(version -> Version.parse(version.group(1)))
                .min(Comparator.naturalOrder());
    }
}
