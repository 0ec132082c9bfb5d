package io.raftify.tls;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;
import org.springframework.boot.ssl.SslBundle;

/** Lists the certificates and authorities that one side of a TLS connection depends on. */
public final class Certificates {

    /** A key manager lists its aliases only by the type of key. */
    private static final List<String> KEY_TYPES = List.of("EC", "RSA", "RSASSA-PSS", "EdDSA", "Ed25519", "DSA");

    private Certificates() {}

    /** A bundle without a trust store uses the JDK's authorities. They are omitted, because an operator does not renew them. */
    public static List<X509Certificate> of(SslBundle bundle) {
        boolean trustsJdk = bundle.getStores().getTrustStore() == null;
        return of(
                bundle.getManagers().getKeyManagers(),
                trustsJdk ? new TrustManager[0] : bundle.getManagers().getTrustManagers());
    }

    /** Returns the chain of each key, and each trusted authority. */
    public static List<X509Certificate> of(KeyManager[] keys, TrustManager[] trust) {
        List<X509Certificate> trusted = only(X509TrustManager.class, trust)
                .flatMap(manager -> Arrays.stream(manager.getAcceptedIssuers()))
                .toList();
        return Stream.concat(
                        only(X509KeyManager.class, keys).flatMap(Certificates::chains),
                        trusted.stream().filter(authority -> !isRenewed(authority, trusted)))
                .distinct()
                .toList();
    }

    private static Stream<X509Certificate> chains(X509KeyManager keys) {
        return KEY_TYPES.stream()
                .flatMap(type -> Stream.ofNullable(keys.getServerAliases(type, null)))
                .flatMap(Arrays::stream)
                .flatMap(alias -> Stream.ofNullable(keys.getCertificateChain(alias)))
                .flatMap(Arrays::stream);
    }

    /** A later certificate with the same name and key verifies everything that the earlier one did. */
    private static boolean isRenewed(X509Certificate authority, List<X509Certificate> trusted) {
        return trusted.stream()
                .anyMatch(other -> other.getSubjectX500Principal().equals(authority.getSubjectX500Principal())
                        && other.getPublicKey().equals(authority.getPublicKey())
                        && end(other).isAfter(end(authority)));
    }

    private static <T> Stream<T> only(Class<T> type, Object[] managers) {
        return Arrays.stream(managers).filter(type::isInstance).map(type::cast);
    }

    static Instant begin(X509Certificate certificate) {
        return certificate.getNotBefore().toInstant();
    }

    static Instant end(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }
}
