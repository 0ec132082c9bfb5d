package io.raftify.service;

import io.grpc.Attributes;
import io.grpc.Grpc;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.springframework.core.env.Environment;

/** Tells whether the application's servers verify the certificates of their clients. */
record ClientCertificates(Environment environment) {

    private static final String NATIVE = "spring.grpc.server.ssl.";
    private static final String SERVLET = "server.ssl.";

    boolean areRequiredByNativeServer() {
        return isOn(NATIVE + "enabled")
                && environment.containsProperty(NATIVE + "bundle")
                && is(NATIVE + "client-auth", "require")
                && areVerified();
    }

    boolean areRequiredByWebServer() {
        return isOn(SERVLET + "enabled") && is(SERVLET + "client-auth", "need");
    }

    /** Whether the client of a native server has shown a verified certificate, which may be optional. */
    boolean wasShown(Attributes connection) {
        SSLSession session = connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        try {
            return session != null && areVerified() && session.getPeerCertificates().length > 0;
        } catch (SSLPeerUnverifiedException none) {
            return false;
        }
    }

    /** With {@code secure=false}, the native server accepts any certificate. */
    private boolean areVerified() {
        return isOn(NATIVE + "secure");
    }

    private boolean isOn(String property) {
        return environment.getProperty(property, Boolean.class, true);
    }

    private boolean is(String property, String value) {
        return environment.getProperty(property, "").strip().equalsIgnoreCase(value);
    }
}
