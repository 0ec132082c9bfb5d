package io.raftify.transport.grpc;

import com.google.common.base.Throwables;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Trusts every certificate of the members' authority; {@link Handshake} checks which member it is for. Host names are not
 * compared: addresses of members move, their names do not. An extended trust manager, since around any other the JDK wraps
 * that comparison.
 */
final class MemberTrust extends X509ExtendedTrustManager {

    private final X509TrustManager authority;

    MemberTrust(X509TrustManager authority) {
        this.authority = authority;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        try {
            authority.checkClientTrusted(chain, authType);
        } catch (CertificateException e) {
            throw untrusted(chain, e);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        try {
            authority.checkServerTrusted(chain, authType);
        } catch (CertificateException e) {
            throw untrusted(chain, e);
        }
    }

    /** The JDK applies {@code jdk.tls.disabledAlgorithms} to a chain only if it gets the engine. */
    private static SSLEngine withoutHostCheck(SSLEngine engine) {
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm(""); // The JDK ignores null.
        engine.setSSLParameters(parameters);
        return engine;
    }

    private UntrustedException untrusted(X509Certificate[] chain, CertificateException e) {
        Throwable root = Throwables.getRootCause(e);
        String reason = ForeignText.printable(root.getMessage());
        if (root instanceof CertificateExpiredException) {
            reason = "it, or one that it was signed with, has expired and must be renewed (" + reason + ")";
        } else if (root instanceof CertificateNotYetValidException) {
            reason = "it, or one that it was signed with, is not valid yet; is a clock wrong? (" + reason + ")";
        }
        return new UntrustedException(
                "its certificate, for " + new NodeCertificate(chain[0]) + ", is not trusted: " + reason, e);
    }

    /** A refusal whose message is meant for people, unlike those of the JDK that it may be wrapped in. */
    static final class UntrustedException extends CertificateException {

        private static final long serialVersionUID = 1;

        UntrustedException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /**
     * None are named to the other side: a member with a certificate of another authority would then show none at all,
     * and be refused for the wrong reason.
     */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        if (!(authority instanceof X509ExtendedTrustManager extended)) {
            checkClientTrusted(chain, authType);
            return;
        }
        try {
            extended.checkClientTrusted(chain, authType, withoutHostCheck(engine));
        } catch (CertificateException e) {
            throw untrusted(chain, e);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        if (!(authority instanceof X509ExtendedTrustManager extended)) {
            checkServerTrusted(chain, authType);
            return;
        }
        try {
            extended.checkServerTrusted(chain, authType, withoutHostCheck(engine));
        } catch (CertificateException e) {
            throw untrusted(chain, e);
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkServerTrusted(chain, authType);
    }
}
