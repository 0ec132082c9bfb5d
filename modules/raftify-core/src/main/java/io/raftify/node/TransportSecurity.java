package io.raftify.node;

import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;

/**
 * Key and trust for mutual TLS between members. Each member's certificate must carry its node id as a DNS subject
 * alternative name or as common name.
 *
 * <p>Key and trust are asked for with each new connection, from several threads. Return other ones to renew them, and the
 * same ones as long as nothing has changed: members wait while they are made.
 */
public interface TransportSecurity {

    /** Holds this member's own key and certificate. */
    KeyManager[] keyManagers();

    /** Trusts the authority that signed the other members' certificates. */
    TrustManager[] trustManagers();

    /** The versions of TLS to use, by their names in the JDK; if empty, the JDK's choice. Asked for at the start. */
    default List<String> protocols() {
        return List.of();
    }

    /** The cipher suites to use, by their names in the JDK; if empty, those that HTTP/2 recommends. Asked for at the start. */
    default List<String> ciphers() {
        return List.of();
    }
}
