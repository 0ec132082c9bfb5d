package io.raftify.autoconfigure;

import io.raftify.transport.grpc.TestAuthority;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import java.util.List;
import java.util.stream.Stream;

/** The SSL bundles of members that one {@link TestAuthority} signed. */
final class Authority {

    private static final String PASSWORD = TestAuthority.PASSWORD;

    private final TestAuthority authority;
    private final Path directory;
    private final Path trust;

    Authority(Path directory, String name) throws Exception {
        this.directory = Files.createDirectories(directory.resolve(name));
        this.authority = new TestAuthority(directory, name);
        this.trust = this.directory.resolve("trust.p12");
        write(authority.trust(), trust);
    }

    /** The properties of a bundle named {@code members} with a certificate for that node id. */
    List<String> bundle(String nodeId) throws Exception {
        Path file = directory.resolve(nodeId + ".p12");
        write(authority.keyOf("CN=" + nodeId), file);
        String bundle = "spring.ssl.bundle.jks.members.";
        return List.of(
                "raftify.transport.ssl.bundle=members",
                bundle + "keystore.location=" + file.toUri(),
                bundle + "keystore.password=" + PASSWORD,
                bundle + "keystore.type=PKCS12",
                bundle + "truststore.location=" + trust.toUri(),
                bundle + "truststore.password=" + PASSWORD,
                bundle + "truststore.type=PKCS12");
    }

    /** Puts another key and certificate for the node id where {@link #bundle} has put the first ones. */
    void renew(String nodeId) throws Exception {
        bundle(nodeId);
    }

    /** Puts its trust and its certificates where another one has its own. */
    void replace(Authority former) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Files.copy(file, former.directory.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    private static void write(KeyStore keys, Path file) throws Exception {
        try (OutputStream out = Files.newOutputStream(file)) {
            keys.store(out, PASSWORD.toCharArray());
        }
    }
}
