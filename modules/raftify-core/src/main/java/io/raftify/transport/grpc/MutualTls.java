package io.raftify.transport.grpc;

import io.grpc.ChannelCredentials;
import io.grpc.Status;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettySslContextChannelCredentials;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.raftify.internal.SelectedKeys;
import io.raftify.node.NodeStartException;
import io.raftify.node.NodeStartException.Reason;
import io.raftify.node.TransportSecurity;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS between members, where both sides show a certificate that carries their node id. Every connection gets a context of its
 * own, on both sides: so renewed keys and trust are used without a restart, and no session is resumed past a trust that has
 * changed. Open streams stay open.
 *
 * <p>The JDK's TLS is used, whatever else is on the class path, so that there is one behaviour to rely on.
 */
final class MutualTls {

    private static final Logger log = LoggerFactory.getLogger(GrpcMemberTransport.class);

    private final String nodeId;
    private final TransportSecurity security;
    // for accepted connections
    private @Nullable SslContext present;
    private volatile boolean renewalFailed;

    MutualTls(String nodeId, TransportSecurity security) {
        this.nodeId = nodeId;
        this.security = security;
    }

    /** May take long, as does reading certificates. */
    ChannelCredentials clientCredentials() throws DialFailure {
        try {
            return NettySslContextChannelCredentials.create(
                    context(SslContextBuilder.forClient().keyManager(keys())));
        } catch (GeneralSecurityException | SSLException | RuntimeException e) {
            throw DialFailure.refused("this member's certificates cannot be used: " + e.getMessage());
        }
    }

    /** Looks whether peers will talk to this member, and only they. */
    void check() {
        try {
            refusePublicAuthorities();
            checkOwnCertificate();
            checkOptions();
            present = serverContext();
        } catch (GeneralSecurityException | SSLException | RuntimeException e) {
            throw new NodeStartException(
                    Reason.SECURITY, "The member " + nodeId + " cannot use its certificates: " + e.getMessage(), e);
        }
    }

    /**
     * Makes what encrypts an accepted connection; after {@link #check}, by one thread. May take long.
     *
     * @param handshakes runs what handshakes compute, which takes a thousand times as long as a heartbeat
     */
    SslHandler accept(ByteBufAllocator allocator, Executor handshakes) {
        try {
            present = serverContext();
            renewalFailed = false;
        } catch (GeneralSecurityException | SSLException | RuntimeException e) {
            if (!renewalFailed) {
                // once, since strangers can connect as often as they like
                renewalFailed = true;
                log.error("The certificate that was used until now stays in use: {}", e.getMessage(), e);
            }
        }
        return Objects.requireNonNull(present).newHandler(allocator, handshakes);
    }

    @Nullable String warning() {
        return renewalFailed
                ? "The renewed certificate cannot be used, so the previous one stays in use until it expires. Fix the cause that the log names."
                : null;
    }

    private SslContext serverContext() throws GeneralSecurityException, SSLException {
        return context(SslContextBuilder.forServer(keys()).clientAuth(ClientAuth.REQUIRE));
    }

    private SslContext context(SslContextBuilder context) throws GeneralSecurityException, SSLException {
        GrpcSslContexts.configure(context, SslProvider.JDK).trustManager(new MemberTrust(trust()));
        if (!security.protocols().isEmpty()) {
            context.protocols(security.protocols());
        }
        if (!security.ciphers().isEmpty()) {
            // as they are: another filter would silently leave out names that it does not know
            context.ciphers(security.ciphers(), IdentityCipherSuiteFilter.INSTANCE);
        }
        return context.build();
    }

    private X509KeyManager keys() throws GeneralSecurityException {
        X509KeyManager all = first(X509KeyManager.class, security.keyManagers(), "private key and certificate");
        return SelectedKeys.of(all, certificate -> new NodeCertificate(certificate).isFor(nodeId));
    }

    private X509TrustManager trust() throws GeneralSecurityException {
        return first(X509TrustManager.class, security.trustManagers(), "trusted authority");
    }

    /** The first for X.509 is what the JDK takes, too. */
    private static <T> T first(Class<T> type, Object[] managers, String what) throws GeneralSecurityException {
        return Arrays.stream(managers)
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst()
                .orElseThrow(() -> new GeneralSecurityException(
                        "there is no X.509 " + what + "; complete the SSL bundle of raftify.transport.ssl.bundle"));
    }

    /** What the JDK trusts when a bundle has no truststore: they sign for strangers, and all of them would be let in. */
    private void refusePublicAuthorities() throws GeneralSecurityException {
        TrustManagerFactory jdk = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        jdk.init((KeyStore) null);
        X509Certificate[] trusted = trust().getAcceptedIssuers();
        // One certificate is an authority of somebody's own that the JDK was told to trust.
        if (trusted.length > 1
                && Arrays.equals(trusted, ((X509TrustManager) jdk.getTrustManagers()[0]).getAcceptedIssuers())) {
            throw new GeneralSecurityException("it has no truststore, so that all " + trusted.length
                    + " authorities that the JDK knows would be trusted; add one with the authority of the members");
        }
    }

    private void checkOwnCertificate() throws GeneralSecurityException {
        List<NodeCertificate> certificates = SelectedKeys.chains(keys())
                .map(chain -> new NodeCertificate(chain[0]))
                .toList();
        if (certificates.isEmpty()) {
            throw new GeneralSecurityException(
                    "there is no private key with a certificate; add one to the SSL bundle of"
                            + " raftify.transport.ssl.bundle");
        }
        if (certificates.stream().noneMatch(certificate -> certificate.isFor(nodeId))) {
            throw new GeneralSecurityException("the certificate is for " + certificates.get(0) + ", not for " + nodeId
                    + "; a member's certificate must carry its node id as DNS subject alternative name or as common"
                    + " name");
        }
    }

    /** Only when it is to say the first word does the JDK look whether protocols and ciphers exist and go together. */
    private void checkOptions() throws SSLException {
        try {
            context(SslContextBuilder.forClient())
                    .newEngine(UnpooledByteBufAllocator.DEFAULT)
                    .beginHandshake();
        } catch (GeneralSecurityException | SSLException | RuntimeException e) {
            throw new SSLException(
                    "no connection is possible with the SSL bundle's options, enabled-protocols "
                            + security.protocols() + " and ciphers " + security.ciphers() + " (empty: the JDK's): "
                            + e.getMessage(),
                    e);
        }
    }

    /** Why the name that a member gives itself cannot be believed, or null if its certificate says the same. */
    static @Nullable Status refusalOf(String claimed, @Nullable SSLSession session) {
        if (session == null) {
            return Status.UNAUTHENTICATED.withDescription("the connection shows no certificate for this greeting");
        }
        NodeCertificate certificate;
        try {
            // which MemberTrust has seen, so that it is for X.509
            certificate = new NodeCertificate((X509Certificate) session.getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException e) {
            return Status.UNAUTHENTICATED.withDescription("there is no certificate");
        }
        return certificate.isFor(claimed)
                ? null
                : Status.PERMISSION_DENIED.withDescription("it says that it is " + ForeignText.printable(claimed)
                        + ", but its certificate is for " + certificate + ", not for "
                        + ForeignText.printable(claimed));
    }
}
