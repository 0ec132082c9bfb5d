package io.raftify.client.tls;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Checks the certificate of a server whose host name the JDK refuses to compare, such as {@code shop_app_1}. Another trust manager checks
 * the chain, and this one compares the name. Internal to raftify.
 */
public final class ServerNameTrust extends X509ExtendedTrustManager {

    private static final int DNS_NAME = 2;

    private final X509TrustManager chains;
    private final UnaryOperator<String> expectedName;

    /**
     * Creates a trust manager for the client side of an {@link SSLEngine}.
     *
     * @param managers check the chain; null for the JDK's authorities
     * @param expectedName turns the host of a connection into the name that the certificate must have
     */
    public ServerNameTrust(@Nullable List<TrustManager> managers, UnaryOperator<String> expectedName)
            throws GeneralSecurityException {
        this.chains = first(X509TrustManager.class, managers != null ? managers : managersOf(null));
        this.expectedName = expectedName;
    }

    /** Returns the JDK's trust manager for some authorities. */
    public static X509ExtendedTrustManager trusting(Collection<? extends Certificate> authorities)
            throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (Certificate authority : authorities) {
            store.setCertificateEntry("authority " + store.size(), authority);
        }
        return first(X509ExtendedTrustManager.class, managersOf(store));
    }

    private static List<TrustManager> managersOf(@Nullable KeyStore store) throws GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return List.of(factory.getTrustManagers());
    }

    private static <T> T first(Class<T> type, List<TrustManager> managers) throws GeneralSecurityException {
        return managers.stream()
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst()
                .orElseThrow(() -> new GeneralSecurityException("there is no " + type.getSimpleName()));
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return chains.getAcceptedIssuers();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        if (chains instanceof X509ExtendedTrustManager extended) {
            SSLParameters parameters = engine.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm(""); // The JDK ignores null.
            engine.setSSLParameters(parameters);
            extended.checkServerTrusted(chain, authType, engine);
        } else {
            chains.checkServerTrusted(chain, authType);
        }
        String host = expectedName.apply(engine.getPeerHost());
        List<String> names = namesOf(chain[0]);
        if (names.stream().noneMatch(name -> matches(name, host))) {
            throw new CertificateException("The server's certificate is for " + names + ", not for " + host
                    + ". Use one of those names, or add this one to the certificate.");
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        throw unsupported();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw unsupported();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        throw unsupported();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        throw unsupported();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw unsupported();
    }

    private static CertificateException unsupported() {
        return new CertificateException("Only the server of an SSLEngine can be checked");
    }

    /** As in the JDK, the most specific common name counts only if the certificate has no DNS name. */
    private static List<String> namesOf(X509Certificate certificate) throws CertificateException {
        List<String> names = Stream.ofNullable(certificate.getSubjectAlternativeNames())
                .flatMap(Collection::stream)
                .filter(alternative -> alternative.get(0).equals(DNS_NAME))
                .map(alternative -> String.valueOf(alternative.get(1)))
                .toList();
        if (!names.isEmpty()) {
            return names;
        }
        try {
            LdapName subject =
                    new LdapName(certificate.getSubjectX500Principal().getName());
            return subject.getRdns().stream()
                    .filter(part -> part.getType().equalsIgnoreCase("CN"))
                    .reduce((general, specific) -> specific)
                    .map(part -> List.of(String.valueOf(part.getValue())))
                    .orElse(List.of());
        } catch (InvalidNameException unreadable) {
            throw new CertificateException("The subject of the server's certificate cannot be read", unreadable);
        }
    }

    /** A wildcard stands for the whole first label. The comparison ignores the case of ASCII letters only. */
    static boolean matches(String name, String host) {
        String pattern = name.startsWith("*.") ? "[^.]+" + Pattern.quote(name.substring(1)) : Pattern.quote(name);
        return Pattern.compile(pattern, Pattern.CASE_INSENSITIVE)
                .matcher(host.replaceFirst("\\.$", ""))
                .matches();
    }
}
