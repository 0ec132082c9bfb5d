package io.raftify.tls;

/** The connections for which raftify uses a certificate. */
public enum CertificateUse {
    PEER("connections between members", "restart the member, unless the bundle has reload-on-update"),
    SERVICE("connections to the gRPC service", "restart the member, because its gRPC server does not reload them"),
    CLIENT("connections of this client", "restart the client, unless the bundle has reload-on-update");

    final String connections;
    final String afterRenewal;

    CertificateUse(String connections, String afterRenewal) {
        this.connections = connections;
        this.afterRenewal = afterRenewal;
    }
}
