package io.raftify.tls;

import io.raftify.internal.SelectedKeys;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.Certificate;
import java.util.Arrays;
import javax.net.ssl.KeyManager;
import javax.net.ssl.X509KeyManager;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;

/** Applies the {@code key.alias} of an SSL bundle to both sides of a connection. Spring Boot applies it only to a server. */
public final class BundleKeys {

    private BundleKeys() {}

    /** Returns the key managers of a bundle. If the bundle has an alias, they present only that key. */
    public static KeyManager[] of(SslBundle bundle) {
        KeyManager[] managers = bundle.getManagers().getKeyManagers();
        Certificate named = certificateOfAlias(bundle);
        if (named == null) {
            return managers;
        }
        // The certificate identifies the key, because key stores and key managers change the spelling of aliases.
        return Arrays.stream(managers)
                .map(manager -> manager instanceof X509KeyManager keys ? SelectedKeys.of(keys, named::equals) : manager)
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
