package io.raftify.internal;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509KeyManager;
import org.jspecify.annotations.Nullable;

/** A key manager that presents only some keys of a store, as a client and as a server. The JDK would present any of them. */
public final class SelectedKeys extends X509ExtendedKeyManager {

    /** A key manager lists its aliases only by the type of key. */
    private static final List<String> KEY_TYPES = List.of("EC", "RSA", "RSASSA-PSS", "EdDSA", "Ed25519", "DSA");

    private final X509ExtendedKeyManager all;
    private final Predicate<X509Certificate> wanted;

    private SelectedKeys(X509ExtendedKeyManager all, Predicate<X509Certificate> wanted) {
        this.all = all;
        this.wanted = wanted;
    }

    /** Selects the keys whose certificates pass a test. If none passes, all remain, so that an error can name them. */
    public static X509KeyManager of(X509KeyManager keys, Predicate<X509Certificate> wanted) {
        return keys instanceof X509ExtendedKeyManager extended && chains(keys).anyMatch(chain -> wanted.test(chain[0]))
                ? new SelectedKeys(extended, wanted)
                : keys;
    }

    /** Returns the certificate chain of each key. No chain is empty. */
    public static Stream<X509Certificate[]> chains(X509KeyManager keys) {
        return KEY_TYPES.stream()
                .flatMap(type -> Stream.ofNullable(keys.getServerAliases(type, null)))
                .flatMap(Arrays::stream)
                .map(keys::getCertificateChain)
                .filter(chain -> chain != null && chain.length > 0);
    }

    @Override
    public String[] getClientAliases(String type, Principal @Nullable [] issuers) {
        return selected(all.getClientAliases(type, issuers));
    }

    @Override
    public String[] getServerAliases(String type, Principal @Nullable [] issuers) {
        return selected(all.getServerAliases(type, issuers));
    }

    @Override
    public @Nullable String chooseClientAlias(String[] types, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return asClient(all.chooseClientAlias(types, issuers, socket), types, issuers);
    }

    @Override
    public @Nullable String chooseEngineClientAlias(
            String[] types, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return asClient(all.chooseEngineClientAlias(types, issuers, engine), types, issuers);
    }

    @Override
    public @Nullable String chooseServerAlias(String type, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return choose(all.chooseServerAlias(type, issuers, socket), Arrays.stream(getServerAliases(type, issuers)));
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
            String type, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return choose(
                all.chooseEngineServerAlias(type, issuers, engine), Arrays.stream(getServerAliases(type, issuers)));
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
        return all.getCertificateChain(alias);
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        return all.getPrivateKey(alias);
    }

    private @Nullable String asClient(@Nullable String preferred, String[] types, Principal @Nullable [] issuers) {
        return choose(preferred, Arrays.stream(types).flatMap(type -> Arrays.stream(getClientAliases(type, issuers))));
    }

    private @Nullable String choose(@Nullable String preferred, Stream<String> others) {
        return preferred != null && isSelected(preferred)
                ? preferred
                : others.findFirst().orElse(null);
    }

    private String[] selected(String @Nullable [] aliases) {
        return aliases == null
                ? new String[0]
                : Arrays.stream(aliases).filter(this::isSelected).toArray(String[]::new);
    }

    private boolean isSelected(String alias) {
        X509Certificate[] chain = all.getCertificateChain(alias);
        return chain != null && chain.length > 0 && wanted.test(chain[0]);
    }
}
