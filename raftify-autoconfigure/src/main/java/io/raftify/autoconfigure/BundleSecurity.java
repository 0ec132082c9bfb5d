package io.raftify.autoconfigure;

import io.raftify.node.TransportSecurity;
import io.raftify.tls.BundleKeys;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/**
 * Key and trust from a Spring SSL bundle, and from its successors when Boot reloads it. They are made once for each bundle:
 * that decrypts the key, which takes a hundred times as long as a handshake, and anybody can ask for handshakes.
 */
final class BundleSecurity implements TransportSecurity {

    private static final Logger log = LoggerFactory.getLogger(BundleSecurity.class);

    private final String nodeId;
    private final SslBundle first;
    private @Nullable Managers managers;
    private volatile @Nullable String warning;

    private record Managers(KeyManager[] keys, TrustManager[] trust) {

        static Managers of(SslBundle bundle, String nodeId) {
            return new Managers(
                    BundleKeys.ofMember(bundle, nodeId), bundle.getManagers().getTrustManagers());
        }
    }

    /** @throws NoSuchSslBundleException if no bundle has that name */
    BundleSecurity(String name, SslBundles bundles, String nodeId) {
        this.nodeId = nodeId;
        this.first = bundles.getBundle(name);
        bundles.addBundleUpdateHandler(name, renewed -> {
            try {
                use(Managers.of(renewed, nodeId));
                warning = null;
                log.info("New connections between members use the renewed SSL bundle '{}'", name);
            } catch (RuntimeException e) {
                log.error("The SSL bundle '{}' was renewed but cannot be used; the former one stays in use", name, e);
                warning = "The renewed SSL bundle '" + name
                        + "' cannot be used, so the previous certificate stays in use until it expires."
                        + " Fix the files of the bundle; the log has the cause.";
            }
        });
    }

    /** Null unless the latest renewal failed. */
    @Nullable String warning() {
        return warning;
    }

    private synchronized void use(Managers renewed) {
        managers = renewed;
    }

    /** Made when the member starts and not before, since it says what is wrong with them. */
    private synchronized Managers managers() {
        if (managers == null) {
            managers = Managers.of(first, nodeId);
        }
        return managers;
    }

    @Override
    public KeyManager[] keyManagers() {
        return managers().keys();
    }

    @Override
    public TrustManager[] trustManagers() {
        return managers().trust();
    }

    @Override
    public List<String> protocols() {
        return listOf(first.getOptions().getEnabledProtocols());
    }

    @Override
    public List<String> ciphers() {
        return listOf(first.getOptions().getCiphers());
    }

    private static List<String> listOf(String @Nullable [] names) {
        return names == null ? List.of() : List.of(names);
    }
}
