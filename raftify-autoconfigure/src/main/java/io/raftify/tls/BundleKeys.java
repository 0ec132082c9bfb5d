package io.raftify.tls;

import io.raftify.internal.CertificateNames;
import io.raftify.internal.SelectedKeys;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManager;
import javax.net.ssl.X509KeyManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ssl.SslBundle;

/** Applies the {@code key.alias} of an SSL bundle to both sides of a connection. Spring Boot applies it only to a server. */
public final class BundleKeys {

    private static final Logger log = LoggerFactory.getLogger(BundleKeys.class);

    private BundleKeys() {}

    /** Returns the key managers of a server's bundle. If the bundle has an alias, they present only that key. */
    static KeyManager[] ofServer(SslBundle bundle) {
        Certificate named = certificateOfAlias(bundle);
        // The certificate identifies the key, because key stores and key managers change the spelling of aliases.
        return named == null
                ? bundle.getManagers().getKeyManagers()
                : select(bundle, keys -> SelectedKeys.of(keys, named::equals));
    }

    /** Like {@link #ofServer}, but if the key of the alias is only for servers, they present a key that is for clients. */
    public static KeyManager[] ofClient(SslBundle bundle) {
        if (certificateOfAlias(bundle) instanceof X509Certificate named) {
            return select(bundle, keys -> SelectedKeys.of(keys, forDialing(keys, named, any -> true)));
        }
        return bundle.getManagers().getKeyManagers();
    }

    /**
     * Returns key managers that accept like {@link #ofServer} and dial like {@link #ofClient}, with keys that have the node id. They ignore
     * an alias whose key lacks it. A web server may share the bundle, and need that alias.
     */
    public static KeyManager[] ofMember(SslBundle bundle, String nodeId) {
        Predicate<X509Certificate> hasNodeId =
                certificate -> CertificateNames.of(certificate).contains(nodeId);
        if (certificateOfAlias(bundle) instanceof X509Certificate named) {
            if (hasNodeId.test(named)) {
                return select(bundle, keys -> SelectedKeys.of(keys, named::equals, forDialing(keys, named, hasNodeId)));
            }
            log.warn(
                    "Member {} ignores the key.alias '{}' of its SSL bundle, because that certificate lacks its node id."
                            + " It looks for its key in the whole store. Correct the alias, unless something else needs it.",
                    nodeId,
                    bundle.getKey().getAlias());
        }
        return select(bundle, keys -> SelectedKeys.of(keys, hasNodeId));
    }

    /** Logs a substitute for the alias, because the other side then sees another identity. This runs once for each load of a bundle. */
    private static Predicate<X509Certificate> forDialing(
            X509KeyManager keys, X509Certificate named, Predicate<X509Certificate> eligible) {
        Predicate<X509Certificate> chosen = SelectedKeys.forDialing(keys, named, eligible);
        if (!chosen.test(named)) {
            String substitutes = SelectedKeys.chains(keys)
                    .map(chain -> chain[0])
                    .filter(chosen)
                    .map(BundleKeys::describe)
                    .collect(Collectors.joining(" or "));
            log.info(
                    "Outgoing connections present the certificate {}, because the SSL bundle's key.alias names {}, which does not"
                            + " allow client authentication.",
                    substitutes,
                    describe(named));
        }
        return chosen;
    }

    private static String describe(X509Certificate certificate) {
        return "'" + certificate.getSubjectX500Principal().getName() + "' (serial number "
                + certificate.getSerialNumber().toString(16) + ")";
    }

    private static KeyManager[] select(SslBundle bundle, UnaryOperator<X509KeyManager> selection) {
        return Arrays.stream(bundle.getManagers().getKeyManagers())
                .map(manager -> manager instanceof X509KeyManager keys ? selection.apply(keys) : manager)
                .toArray(KeyManager[]::new);
    }

    private static @Nullable Certificate certificateOfAlias(SslBundle bundle) {
        String alias = bundle.getKey().getAlias();
        KeyStore store = bundle.getStores().getKeyStore();
        try {
            return alias == null || store == null ? null : store.getCertificate(alias);
        } catch (KeyStoreException unreadable) {
            throw new IllegalStateException("The key '" + alias + "' cannot be read from the key store", unreadable);
        }
    }
}
