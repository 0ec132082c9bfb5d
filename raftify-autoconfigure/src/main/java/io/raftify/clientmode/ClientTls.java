package io.raftify.clientmode;

import io.grpc.ChannelCredentials;
import io.grpc.TlsChannelCredentials;
import io.grpc.util.AdvancedTlsX509KeyManager;
import io.raftify.node.InvalidSettingException;
import io.raftify.tls.BundleKeys;
import io.raftify.tls.CertificateUse;
import io.raftify.tls.CertificateWatch;
import io.raftify.tls.Certificates;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import javax.net.ssl.KeyManager;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslManagerBundle;

/** TLS from an SSL bundle. After Spring Boot has reloaded the bundle, new connections use the new certificates. */
final class ClientTls {

    private static final Logger log = LoggerFactory.getLogger(ClientTls.class);
    private static final String PROPERTY = "raftify.client.ssl.bundle";
    private static final String[] KEY_TYPES = {"EC", "RSA", "RSASSA-PSS", "EdDSA", "Ed25519"};

    private final AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
    private final RenewableTrust trust = new RenewableTrust();
    private volatile Certificates inUse = Certificates.NONE;

    private ClientTls() {}

    static ChannelCredentials credentials(String name, SslBundles bundles, CertificateWatch watch) {
        try {
            SslBundle bundle = bundles.getBundle(name);
            if (bundle.getOptions().isSpecified() || !bundle.getProtocol().equals(SslBundle.DEFAULT_PROTOCOL)) {
                throw new InvalidSettingException(
                        PROPERTY,
                        "The SSL bundle '" + name + "' sets protocols or ciphers, which a client cannot enforce."
                                + " Use a bundle without them, and restrict them on the members' gRPC servers.");
            }
            ClientTls tls = new ClientTls();
            TlsChannelCredentials.Builder credentials =
                    TlsChannelCredentials.newBuilder().trustManager(tls.trust);
            if (tls.use(bundle)) {
                credentials.keyManager(tls.keys);
            }
            bundles.addBundleUpdateHandler(name, renewed -> tls.renew(name, renewed));
            watch.watch(CertificateUse.CLIENT, () -> tls.inUse);
            return credentials.build();
        } catch (NoSuchSslBundleException unknown) {
            throw new InvalidSettingException(
                    PROPERTY,
                    "There is no SSL bundle '" + name + "'. Configured are " + bundles.getBundleNames() + ".");
        } catch (GeneralSecurityException | IOException | IllegalStateException unusable) {
            throw new InvalidSettingException(
                    PROPERTY, "The SSL bundle '" + name + "' cannot be used: " + unusable.getMessage() + ".");
        }
    }

    private void renew(String name, SslBundle renewed) {
        try {
            use(renewed);
        } catch (GeneralSecurityException | IOException | RuntimeException unusable) {
            log.error(
                    "The renewed SSL bundle '{}' cannot be used, so the previous one stays in use. Fix its files.",
                    name,
                    unusable);
        }
    }

    /** Returns whether the bundle has a client certificate. */
    private boolean use(SslBundle bundle) throws GeneralSecurityException, IOException {
        SslManagerBundle managers = bundle.getManagers();
        KeyManager[] presented = BundleKeys.ofClient(bundle);
        X509KeyManager key = first(X509KeyManager.class, presented);
        trust.use(first(X509TrustManager.class, managers.getTrustManagers()).getAcceptedIssuers());
        String alias = key.chooseClientAlias(KEY_TYPES, null, null);
        if (alias != null) {
            keys.updateIdentityCredentials(key.getCertificateChain(alias), key.getPrivateKey(alias));
        }
        inUse = Certificates.of(presented, bundle);
        return alias != null;
    }

    private static <T> T first(Class<T> type, Object[] managers) throws GeneralSecurityException {
        return Arrays.stream(managers)
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst()
                .orElseThrow(() -> new GeneralSecurityException("it has no " + type.getSimpleName()));
    }
}
