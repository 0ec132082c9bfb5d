package io.raftify.internal;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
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

    // The extended key usages of RFC 5280.

    private static final String ANY_USAGE = "2.5.29.37.0";
    private static final String SERVER_AUTHENTICATION = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_AUTHENTICATION = "1.3.6.1.5.5.7.3.2";

    private final X509ExtendedKeyManager all;
    private final Predicate<X509Certificate> accepting;
    private final Predicate<X509Certificate> dialing;

    private SelectedKeys(
            X509ExtendedKeyManager all, Predicate<X509Certificate> accepting, Predicate<X509Certificate> dialing) {
        this.all = all;
        this.accepting = accepting;
        this.dialing = dialing;
    }

    /**
     * Selects the keys whose certificates pass a test. On each side of a connection, it prefers those whose extended key usage allows that
     * side. If none passes, all remain, so that an error can name them.
     */
    public static X509KeyManager of(X509KeyManager keys, Predicate<X509Certificate> wanted) {
        return of(
                keys,
                preferring(SERVER_AUTHENTICATION, wanted, serverChains(keys)),
                preferring(CLIENT_AUTHENTICATION, wanted, clientChains(keys)));
    }

    /** Selects the keys for accepted connections, and those for dialed ones. If no key can accept, all remain. */
    public static X509KeyManager of(
            X509KeyManager keys, Predicate<X509Certificate> accepting, Predicate<X509Certificate> dialing) {
        return keys instanceof X509ExtendedKeyManager extended
                        && serverChains(keys).anyMatch(chain -> accepting.test(chain[0]))
                ? new SelectedKeys(extended, accepting, dialing)
                : keys;
    }

    /**
     * Finds the certificates to dial with. That is the named one, unless it excludes client authentication and an eligible one allows it.
     * Among such substitutes, a certificate that is valid now comes first.
     */
    public static Predicate<X509Certificate> forDialing(
            X509KeyManager keys, X509Certificate named, Predicate<X509Certificate> eligible) {
        if (allows(named, CLIENT_AUTHENTICATION)) {
            return named::equals;
        }
        List<X509Certificate> substitutes = clientChains(keys)
                .map(chain -> chain[0])
                .filter(certificate -> eligible.test(certificate) && allows(certificate, CLIENT_AUTHENTICATION))
                .toList();
        if (substitutes.isEmpty()) {
            return named::equals;
        }
        List<X509Certificate> valid =
                substitutes.stream().filter(SelectedKeys::isValidNow).toList();
        return valid.isEmpty() ? substitutes::contains : valid::contains;
    }

    private static Predicate<X509Certificate> preferring(
            String usage, Predicate<X509Certificate> wanted, Stream<X509Certificate[]> chains) {
        Predicate<X509Certificate> usable = wanted.and(certificate -> allows(certificate, usage));
        return chains.anyMatch(chain -> usable.test(chain[0])) ? usable : wanted;
    }

    /** A certificate without the extension allows every usage. */
    private static boolean allows(X509Certificate certificate, String usage) {
        try {
            List<String> usages = certificate.getExtendedKeyUsage();
            return usages == null || usages.contains(usage) || usages.contains(ANY_USAGE);
        } catch (CertificateParsingException unreadable) {
            // The other side cannot read the extension either, and refuses the certificate.
            return false;
        }
    }

    private static boolean isValidNow(X509Certificate certificate) {
        Instant now = Instant.now();
        return !now.isBefore(certificate.getNotBefore().toInstant())
                && !now.isAfter(certificate.getNotAfter().toInstant());
    }

    /** Returns the certificate chain of each key that is presented on either side. No chain is empty. */
    public static Stream<X509Certificate[]> chains(X509KeyManager keys) {
        return Stream.concat(serverChains(keys), clientChains(keys))
                .map(List::of)
                .distinct()
                .map(chain -> chain.toArray(X509Certificate[]::new));
    }

    private static Stream<X509Certificate[]> serverChains(X509KeyManager keys) {
        return chainsOf(keys, type -> Stream.ofNullable(keys.getServerAliases(type, null)));
    }

    private static Stream<X509Certificate[]> clientChains(X509KeyManager keys) {
        return chainsOf(keys, type -> Stream.ofNullable(keys.getClientAliases(type, null)));
    }

    private static Stream<X509Certificate[]> chainsOf(
            X509KeyManager keys, Function<String, Stream<String[]>> aliasesOfType) {
        return KEY_TYPES.stream()
                .flatMap(aliasesOfType)
                .flatMap(Arrays::stream)
                .map(keys::getCertificateChain)
                .filter(chain -> chain != null && chain.length > 0);
    }

    @Override
    public String[] getClientAliases(String type, Principal @Nullable [] issuers) {
        return selected(all.getClientAliases(type, issuers), dialing);
    }

    @Override
    public String[] getServerAliases(String type, Principal @Nullable [] issuers) {
        return selected(all.getServerAliases(type, issuers), accepting);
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
        return asServer(all.chooseServerAlias(type, issuers, socket), type, issuers);
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
            String type, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return asServer(all.chooseEngineServerAlias(type, issuers, engine), type, issuers);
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
        return choose(
                preferred,
                dialing,
                Arrays.stream(types).flatMap(type -> Arrays.stream(getClientAliases(type, issuers))));
    }

    private @Nullable String asServer(@Nullable String preferred, String type, Principal @Nullable [] issuers) {
        return choose(preferred, accepting, Arrays.stream(getServerAliases(type, issuers)));
    }

    private @Nullable String choose(
            @Nullable String preferred, Predicate<X509Certificate> wanted, Stream<String> others) {
        return preferred != null && isSelected(preferred, wanted)
                ? preferred
                : others.findFirst().orElse(null);
    }

    private String[] selected(String @Nullable [] aliases, Predicate<X509Certificate> wanted) {
        return aliases == null
                ? new String[0]
                : Arrays.stream(aliases)
                        .filter(alias -> isSelected(alias, wanted))
                        .toArray(String[]::new);
    }

    private boolean isSelected(String alias, Predicate<X509Certificate> wanted) {
        X509Certificate[] chain = all.getCertificateChain(alias);
        return chain != null && chain.length > 0 && wanted.test(chain[0]);
    }
}
