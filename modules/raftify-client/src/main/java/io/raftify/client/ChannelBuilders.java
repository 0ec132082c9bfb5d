package io.raftify.client;

import io.grpc.ChannelCredentials;
import io.grpc.CompositeChannelCredentials;
import io.grpc.Grpc;
import io.grpc.ManagedChannelBuilder;
import io.grpc.TlsChannelCredentials;
import io.raftify.client.tls.ServerNameTrust;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** Creates channel builders, also for host names that gRPC rejects because {@link URI} does, such as {@code shop_app_1}. */
final class ChannelBuilders {

    private static final Pattern HOST_AND_PORT = Pattern.compile("(?:dns:///)?([\\w.-]+)(?::(\\d{1,5}))?");
    private static final int DEFAULT_PORT = 443;

    private ChannelBuilders() {}

    @SuppressWarnings("deprecation") // Before gRPC 1.83, the only alternative is a resolver for the whole JVM.
    static ManagedChannelBuilder<?> forAddress(String address, ChannelCredentials credentials) {
        Matcher parts = HOST_AND_PORT.matcher(address);
        if (!parts.matches() || URI.create("//" + parts.group(1)).getHost() != null) {
            return Grpc.newChannelBuilder(address, credentials);
        }
        String host = parts.group(1);
        int port = parts.group(2) == null ? DEFAULT_PORT : Integer.parseInt(parts.group(2));
        try {
            return Grpc.newChannelBuilder(HostResolver.SCHEME + ":///" + host, withNameCheck(credentials))
                    .nameResolverFactory(HostResolver.factory(host, port));
        } catch (GeneralSecurityException | IOException unusable) {
            throw new IllegalArgumentException(
                    "The TLS credentials for " + address + " cannot be used: " + unusable.getMessage(), unusable);
        }
    }

    /** Credentials that cannot be copied keep the JDK's check, which rejects the name. */
    private static ChannelCredentials withNameCheck(ChannelCredentials credentials)
            throws GeneralSecurityException, IOException {
        if (credentials instanceof CompositeChannelCredentials composite) {
            return CompositeChannelCredentials.create(
                    withNameCheck(composite.getChannelCredentials()), composite.getCallCredentials());
        }
        Set<TlsChannelCredentials.Feature> copied =
                Set.of(TlsChannelCredentials.Feature.MTLS, TlsChannelCredentials.Feature.CUSTOM_MANAGERS);
        if (!(credentials instanceof TlsChannelCredentials tls)
                || !tls.incomprehensible(copied).isEmpty()) {
            return credentials;
        }
        // If gRPC cannot parse an authority, it passes all of it to TLS as the host.
        TlsChannelCredentials.Builder copy = TlsChannelCredentials.newBuilder()
                .trustManager(new ServerNameTrust(trustOf(tls), authority -> authority.replaceFirst(":\\d+$", "")));
        if (tls.getKeyManagers() != null) {
            copy.keyManager(tls.getKeyManagers().toArray(KeyManager[]::new));
        } else if (tls.getPrivateKey() != null) {
            copy.keyManager(
                    new ByteArrayInputStream(tls.getCertificateChain()),
                    new ByteArrayInputStream(tls.getPrivateKey()),
                    tls.getPrivateKeyPassword());
        }
        return copy.build();
    }

    private static @Nullable List<TrustManager> trustOf(TlsChannelCredentials tls)
            throws GeneralSecurityException, IOException {
        byte[] roots = tls.getRootCertificates();
        if (roots == null) {
            return tls.getTrustManagers();
        }
        CertificateFactory certificates = CertificateFactory.getInstance("X.509");
        return List.of(ServerNameTrust.trusting(certificates.generateCertificates(new ByteArrayInputStream(roots))));
    }
}
