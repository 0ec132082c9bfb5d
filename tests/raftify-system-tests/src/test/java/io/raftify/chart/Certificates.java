package io.raftify.chart;

import io.raftify.transport.grpc.TestAuthority;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Fills a pod's certificate volumes, in place of cert-manager's CSI driver or of the user who creates the Secrets. */
final class Certificates {

    private final Map<String, TestAuthority> authorities = new HashMap<>();
    private final Path work;

    private final String namespace;

    Certificates(Path work, String namespace) {
        this.namespace = namespace;
        this.work = work;
    }

    void fromDriver(Release release, JsonNode volumeAttributes, String pod, Path directory) throws Exception {
        Map<String, String> request = new HashMap<>();
        volumeAttributes.forEachEntry((name, value) -> request.put(
                name.replace("csi.cert-manager.io/", ""), value.asString().replace("${POD_NAME}", pod)));
        String usages = request.getOrDefault("key-usages", "");
        issue(
                release.get("Issuer", request.getOrDefault("issuer-name", ""))
                        .at("/spec/ca/secretName")
                        .asString(),
                request.getOrDefault("common-name", ""),
                Stream.ofNullable(request.get("dns-names"))
                        .flatMap(names -> Stream.of(names.split(",", -1)))
                        .toList(),
                Stream.of("server", "client")
                        .filter(side -> usages.contains(side + " auth"))
                        .map(side -> side + "Auth")
                        .toList(),
                directory);
    }

    /** Follows the comment on {@code tls} in the chart's values.yaml. */
    void fromSecret(String secret, List<String> members, Path directory) throws Exception {
        switch (secret) {
            case "box-office-peer-tls" ->
                issue("peers", secret, members, List.of("serverAuth", "clientAuth"), directory);
            case "box-office-server-tls" ->
                issue(
                        "grpc",
                        secret,
                        List.of("*.box-office-members." + namespace + ".svc", "box-office-grpc." + namespace + ".svc"),
                        List.of("serverAuth"),
                        directory);
            case "box-office-client-tls" -> issue("grpc", secret, List.of(), List.of("clientAuth"), directory);
            default -> throw new AssertionError("The manual names no Secret " + secret);
        }
    }

    private void issue(String issuer, String commonName, List<String> dnsNames, List<String> usages, Path directory)
            throws Exception {
        TestAuthority authority = authorities.get(issuer);
        if (authority == null) {
            authority = new TestAuthority(work, issuer);
            authorities.put(issuer, authority);
        }
        List<String> extensions = new ArrayList<>(List.of("eku=" + String.join(",", usages)));
        if (!dnsNames.isEmpty()) {
            extensions.add("san=dns:" + String.join(",dns:", dnsNames));
        }
        KeyStore key = authority.keyOf("CN=" + commonName, extensions.toArray(String[]::new));
        Files.writeString(
                directory.resolve("tls.key"),
                pem(
                        "PRIVATE KEY",
                        key.getKey("member", TestAuthority.PASSWORD.toCharArray())
                                .getEncoded()));
        Files.writeString(
                directory.resolve("tls.crt"),
                pem("CERTIFICATE", key.getCertificate("member").getEncoded()));
        Files.writeString(
                directory.resolve("ca.crt"),
                pem("CERTIFICATE", authority.trust().getCertificate("ca").getEncoded()));
    }

    static String pem(String type, byte[] encoded) {
        return "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
                .formatted(type, Base64.getMimeEncoder().encodeToString(encoded));
    }
}
