package io.raftify.transport.grpc;

import io.raftify.node.TransportSecurity;
import io.raftify.testing.Processes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/** A certificate authority of the test's own, made by the JDK's keytool, so that nothing checked in can expire. */
public final class TestAuthority {

    public static final String PASSWORD = "test-only";

    private final Path store;

    public TestAuthority(Path directory, String name) throws Exception {
        this(directory, name, "+0d", 2);
    }

    /** Takes the start of the validity relative to now, such as {@code -10d}, and its length. */
    public TestAuthority(Path directory, String name, String start, int days) throws Exception {
        this(directory, name, start, days, "EC");
    }

    TestAuthority(Path directory, String name, String start, int days, String keyAlgorithm) throws Exception {
        this.store = directory.resolve(name + ".p12");
        keytool(
                "-keyalg",
                keyAlgorithm,
                "-alias",
                "ca",
                "-dname",
                "CN=" + name,
                "-ext",
                "bc:c=ca:true",
                "-startdate",
                start,
                "-validity",
                String.valueOf(days));
    }

    /** Holds a new key, whose certificate is valid for some days from a start such as {@code -10d}. */
    public KeyStore keyValidFrom(String subject, String start, int days) throws Exception {
        return keyOf(subject, List.of("-startdate", start, "-validity", String.valueOf(days)));
    }

    /** Key and certificate of a member, and trust in this authority. */
    public TransportSecurity member(String subject, String... extensions) throws Exception {
        return security(keyOf(subject, extensions), this);
    }

    /** The same, but the certificate has expired. */
    TransportSecurity expired(String subject) throws Exception {
        return security(keyOf(subject, List.of("-startdate", "-10d", "-validity", "2")), this);
    }

    /** Key and certificate of this authority, but trust in another one. */
    TransportSecurity memberTrusting(TestAuthority trusted, String subject) throws Exception {
        return security(keyOf(subject), trusted);
    }

    /** The keys of several members in one store, and trust in this authority. */
    TransportSecurity members(String... nodeIds) throws Exception {
        Map<String, KeyStore> keys = new HashMap<>();
        for (String nodeId : nodeIds) {
            keys.put(nodeId, keyOf("CN=" + nodeId));
        }
        return security(merge(keys), this);
    }

    /** Puts the keys from {@link #keyOf} into one store, each under its alias. */
    public static KeyStore merge(Map<String, KeyStore> keys) throws GeneralSecurityException, IOException {
        KeyStore merged = empty();
        char[] password = PASSWORD.toCharArray();
        for (Map.Entry<String, KeyStore> each : keys.entrySet()) {
            KeyStore key = each.getValue();
            merged.setKeyEntry(
                    each.getKey(), key.getKey("member", password), password, key.getCertificateChain("member"));
        }
        return merged;
    }

    /** Trust without a key. */
    TransportSecurity nobody() throws Exception {
        return security(empty(), this);
    }

    /** Holds the certificate of this authority. */
    public KeyStore trust() throws GeneralSecurityException, IOException {
        KeyStore trust = empty();
        trust.setCertificateEntry("ca", load().getCertificate("ca"));
        return trust;
    }

    /** Holds a new key, with a certificate that this authority signed. */
    public KeyStore keyOf(String subject, String... extensions) throws Exception {
        List<String> options = new ArrayList<>();
        for (String extension : extensions) {
            options.addAll(List.of("-ext", extension));
        }
        return keyOf(subject, options);
    }

    private KeyStore keyOf(String subject, List<String> options) throws Exception {
        String alias = "key-" + System.nanoTime();
        List<String> arguments = new ArrayList<>(List.of("-alias", alias, "-dname", subject, "-signer", "ca"));
        arguments.addAll(options);
        keytool(arguments.toArray(String[]::new));
        KeyStore all = load();
        KeyStore one = empty();
        Key key = all.getKey(alias, PASSWORD.toCharArray());
        one.setKeyEntry("member", key, PASSWORD.toCharArray(), all.getCertificateChain(alias));
        return one;
    }

    private void keytool(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Processes.jdkTool("keytool"),
                "-J-XX:TieredStopAtLevel=1",
                "-J-XX:+UseSerialGC",
                "-J-Dkeystore.pkcs12.keyPbeIterationCount=1",
                "-J-Dkeystore.pkcs12.certPbeIterationCount=1",
                "-J-Dkeystore.pkcs12.macIterationCount=1",
                "-genkeypair",
                "-keyalg",
                "EC",
                "-validity",
                "2",
                "-keystore",
                store.toString(),
                "-storepass",
                PASSWORD));
        command.addAll(Arrays.asList(arguments));
        Processes.run(new ProcessBuilder(command), Duration.ofSeconds(60)).successfully();
    }

    private KeyStore load() throws GeneralSecurityException, IOException {
        KeyStore loaded = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(store)) {
            loaded.load(in, PASSWORD.toCharArray());
        }
        return loaded;
    }

    private static KeyStore empty() throws GeneralSecurityException, IOException {
        KeyStore empty = KeyStore.getInstance("PKCS12");
        empty.load(null, null);
        return empty;
    }

    private static TransportSecurity security(KeyStore key, TestAuthority trusted) throws Exception {
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(key, PASSWORD.toCharArray());
        TrustManagerFactory trusts = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trusts.init(trusted.trust());
        return new Managers(keys.getKeyManagers(), trusts.getTrustManagers());
    }

    private record Managers(KeyManager[] keyManagers, TrustManager[] trustManagers) implements TransportSecurity {}

    /** What a bundle is that can be renewed. */
    static final class Renewable implements TransportSecurity {

        private volatile TransportSecurity current;

        Renewable(TransportSecurity first) {
            this.current = first;
        }

        void renew(TransportSecurity next) {
            this.current = next;
        }

        @Override
        public KeyManager[] keyManagers() {
            return current.keyManagers();
        }

        @Override
        public TrustManager[] trustManagers() {
            return current.trustManagers();
        }
    }
}
