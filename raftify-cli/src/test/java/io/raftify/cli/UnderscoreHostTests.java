package io.raftify.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ChannelCredentials;
import io.grpc.TlsChannelCredentials;
import io.raftify.client.CallFailedException;
import io.raftify.client.RaftClient;
import io.raftify.member.FreePorts;
import io.raftify.testing.Processes;
import io.raftify.testing.QuickStart;
import io.raftify.transport.grpc.TestAuthority;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members, a client and the CLI with the host names of Docker Compose. Their JVM resolves the names to loopback from a file. */
@NullMarked
@Tag("slow")
class UnderscoreHostTests {

    private static final List<String> HOSTS = List.of("shop_app_1", "shop_app_2");

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void allConnect(String scheme, @TempDir Path directory) throws Exception {
        Path hosts =
                Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost shop_app_1 shop_app_2 other_app\n");
        List<String> options = QuickStart.options("-Djdk.net.hosts.file=" + hosts);

        Processes.run(
                        Processes.java(options, UnderscoreHostTests.class, List.of(scheme, directory)),
                        Duration.ofMinutes(5))
                .successfully();
    }

    public static void main(String[] arguments) throws Exception {
        String scheme = arguments[0];
        Path directory = Path.of(arguments[1]);
        Path authority = directory.resolve("ca.pem");
        List<String> shared = new ArrayList<>(writeBundle(directory, authority));
        if (scheme.equals("https")) {
            Stream.of("server", "spring.grpc.server", "raftify.transport", "raftify.client")
                    .forEach(user -> shared.add("--" + user + ".ssl.bundle=tls"));
        }
        shared.add("--raftify.cluster.peers.n1=shop_app_1:" + FreePorts.one());
        String secondPeer = "shop_app_2:" + FreePorts.one();

        try (WebMember first = start(directory, "n1", shared);
                WebMember second = start(
                        directory,
                        "n2",
                        shared,
                        "--raftify.cluster.join=true",
                        "--raftify.cluster.peers.n2=" + secondPeer)) {
            assertThat(second.addName()).isOne();

            String at = first.url().replace("http://127.0.0.1", scheme + "://shop_app_1");
            String service = first.service().replace("127.0.0.1", "shop_app_1");
            assertThat(DataDirectories.succeeds("members", "--at", at, "--ca", authority)
                            .out())
                    .contains(at, secondPeer);
            DataDirectories.succeeds("backup", directory.resolve("backup.zip"), "--at", at, "--ca", authority);
            assertThat(DataDirectories.succeeds(
                                    "call",
                                    "names.add",
                                    "[\"a\"]",
                                    "--service",
                                    scheme + "://" + service,
                                    "--ca",
                                    authority)
                            .out())
                    .isEqualToIgnoringWhitespace("2");
            try (WebMember client = start(
                    directory,
                    "n2",
                    shared,
                    "--raftify.client.members=" + service,
                    "--raftify.client.allow-insecure=true")) {
                assertThat(client.addName()).isEqualTo(3);
            }

            if (scheme.equals("https")) {
                assertThat(DataDirectories.run(
                                        "status", "--at", at.replace("shop_app_1", "other_app"), "--ca", authority)
                                .err())
                        .contains("not for other_app");
                assertThat(DataDirectories.run("status", "--at", at).err()).contains("certification path");
                assertRefused(
                        service.replace("shop_app_1", "other_app"),
                        TlsChannelCredentials.newBuilder()
                                .trustManager(authority.toFile())
                                .build());
                assertRefused(service, TlsChannelCredentials.create());
                ChannelCredentials trusting = TlsChannelCredentials.newBuilder()
                        .trustManager(authority.toFile())
                        .build();
                try (RaftClient client = new RaftClient(List.of(service), trusting, Duration.ofMinutes(1))) {
                    assertThat(client.call("names.add", "[\"b\"]")).isEqualTo("4");
                }
            }
        }
    }

    private static void assertRefused(String service, ChannelCredentials credentials) {
        try (RaftClient client = new RaftClient(List.of(service), credentials, Duration.ofSeconds(2))) {
            assertThatThrownBy(() -> client.call("names.add", "[\"c\"]")).isInstanceOf(CallFailedException.class);
        }
    }

    private static WebMember start(Path directory, String id, List<String> shared, String... own) {
        List<String> arguments = new ArrayList<>(shared);
        arguments.add("--raftify.node-id=" + id);
        arguments.addAll(List.of(own));
        return WebMember.start(directory.resolve(id), List.of(), arguments.toArray(String[]::new));
    }

    /** One store holds the keys of both members. Returns the arguments that define its bundle. */
    private static List<String> writeBundle(Path directory, Path authorityFile) throws Exception {
        TestAuthority authority = new TestAuthority(directory, "members");
        KeyStore store = authority.trust();
        char[] password = TestAuthority.PASSWORD.toCharArray();
        for (int i = 0; i < HOSTS.size(); i++) {
            String id = "n" + (i + 1);
            KeyStore key = authority.keyOf("CN=" + id, alternativeName(HOSTS.get(i)));
            store.setKeyEntry(id, key.getKey("member", password), password, key.getCertificateChain("member"));
        }
        Path file = directory.resolve("all.p12");
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, password);
        }
        String encoded = Base64.getMimeEncoder()
                .encodeToString(store.getCertificate("ca").getEncoded());
        Files.writeString(authorityFile, "-----BEGIN CERTIFICATE-----\n" + encoded + "\n-----END CERTIFICATE-----\n");
        String prefix = "--spring.ssl.bundle.jks.tls.";
        return List.of(
                prefix + "key.alias=${raftify.node-id}",
                prefix + "keystore.location=" + file.toUri(),
                prefix + "keystore.password=" + TestAuthority.PASSWORD,
                prefix + "truststore.location=" + file.toUri(),
                prefix + "truststore.password=" + TestAuthority.PASSWORD);
    }

    /** The extension is given in DER, because keytool rejects an underscore in a DNS name. */
    private static String alternativeName(String host) {
        String name = HexFormat.of().formatHex(host.getBytes(StandardCharsets.US_ASCII));
        return "2.5.29.17=30%02x82%02x%s".formatted(host.length() + 2, host.length(), name);
    }
}
