package io.raftify.transport.grpc;

import org.jspecify.annotations.Nullable;

/**
 * This member, as all its connections need it.
 *
 * @param tls null for plain text
 */
record LocalMember(
        String nodeId,
        TransportLimits limits,
        TransportThreads threads,
        Addresses addresses,
        Handshake handshake,
        @Nullable MutualTls tls) {}
