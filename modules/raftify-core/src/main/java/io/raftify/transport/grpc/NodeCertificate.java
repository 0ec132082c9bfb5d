package io.raftify.transport.grpc;

import io.raftify.internal.CertificateNames;
import java.security.cert.X509Certificate;
import java.util.Set;

/** Whose a certificate is: it may name several members, as common name and as DNS subject alternative names. */
final class NodeCertificate {

    private final Set<String> names;

    NodeCertificate(X509Certificate certificate) {
        names = CertificateNames.of(certificate);
    }

    /** Exactly, since node ids differ by case where host names would not. */
    boolean isFor(String nodeId) {
        return names.contains(nodeId);
    }

    /** The names, for people. */
    @Override
    public String toString() {
        return names.isEmpty() ? "nobody" : ForeignText.printable(String.join(", ", names));
    }
}
