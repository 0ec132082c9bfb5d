package io.raftify.tls;

import io.raftify.internal.SelectedKeys;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;
import org.springframework.boot.ssl.SslBundle;

/** Lists the certificates and authorities that one side of a TLS connection depends on. */
public final class Certificates {

    public static final Certificates NONE = new Certificates(List.of(), List.of());

    /** The chains of this side's keys, and the trusted authorities that have issued them. */
    private final List<X509Certificate> own;

    private final List<X509Certificate> trusted;

    private Certificates(List<X509Certificate> own, List<X509Certificate> trusted) {
        this.own = own;
        this.trusted = trusted;
    }

    /** Those of a server. */
    public static Certificates of(SslBundle bundle) {
        return of(BundleKeys.ofServer(bundle), bundle);
    }

    /** A bundle without a trust store uses the JDK's authorities. They are omitted, because an operator does not renew them. */
    public static Certificates of(KeyManager[] keys, SslBundle bundle) {
        boolean trustsJdk = bundle.getStores().getTrustStore() == null;
        return of(keys, trustsJdk ? new TrustManager[0] : bundle.getManagers().getTrustManagers());
    }

    /** Each member reports the authority of its own certificate. A member that trusts its own authority therefore omits the others. */
    public static Certificates ofMember(KeyManager[] keys, TrustManager[] trust) {
        Certificates all = of(keys, trust);
        return all.trusted.stream().anyMatch(all.own::contains) ? new Certificates(all.own, List.of()) : all;
    }

    /** Takes the chain of each key, and each trusted authority. */
    private static Certificates of(KeyManager[] keys, TrustManager[] trust) {
        List<X509Certificate> all = only(X509TrustManager.class, trust)
                .flatMap(manager -> Arrays.stream(manager.getAcceptedIssuers()))
                .toList();
        List<X509Certificate> trusted =
                all.stream().filter(authority -> !isRenewed(authority, all)).toList();
        List<X509Certificate> own = only(X509KeyManager.class, keys)
                .flatMap(SelectedKeys::chains)
                .flatMap(Arrays::stream)
                .collect(Collectors.toCollection(ArrayList::new));
        for (int i = 0; i < own.size(); i++) {
            for (X509Certificate authority : trusted) {
                if (!own.contains(authority) && hasIssued(authority, own.get(i))) {
                    own.add(authority);
                }
            }
        }
        return new Certificates(own, trusted);
    }

    /**
     * Trust stores keep former authorities and hold future ones. Such an authority is omitted beside a valid one, unless it has issued a
     * certificate of this side. A peer that still depends on it reports it for that reason.
     */
    List<X509Certificate> neededAt(Instant now) {
        List<X509Certificate> valid = trusted.stream()
                .filter(authority -> !now.isBefore(begin(authority)) && !now.isAfter(end(authority)))
                .toList();
        return Stream.concat(own.stream(), (valid.isEmpty() ? trusted : valid).stream())
                .distinct()
                .toList();
    }

    private static boolean hasIssued(X509Certificate authority, X509Certificate certificate) {
        if (!authority.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException otherKey) {
            return false;
        }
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
