package io.raftify.coordination;

import io.raftify.node.NodeStoppedException;
import io.raftify.node.OverloadedException;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** The claims of this process that need renewal or release. Thread-safe. */
final class Claims implements LockTable.Listener, AutoCloseable {

    static final int MAX_CLAIMS = 2 * LockTable.MAX_TICKETS;

    private final String process = UUID.randomUUID().toString();
    private final AtomicLong sequence = new AtomicLong();
    private final Map<String, Claim> byOwner = new ConcurrentHashMap<>();

    private volatile boolean closed;
    private volatile LockTable.Listener clients = (owner, status) -> {};

    /** The random id that ends the owner ids of this process. */
    String process() {
        return process;
    }

    static String processOf(String owner) {
        return owner.substring(owner.indexOf('@') + 1);
    }

    /** Passes on the changes that this member applies. */
    void forwardTo(LockTable.Listener listener) {
        clients = listener;
    }

    Claim create(String name, long ttlMillis) {
        if (closed) {
            throw shuttingDown(name);
        }
        if (byOwner.size() >= MAX_CLAIMS) {
            throw new OverloadedException("Lock '" + Arguments.printable(name) + "' was not acquired: this member has "
                    + MAX_CLAIMS + " open lock requests. Check that the cluster has a quorum, and retry later.");
        }
        Claim claim = new Claim(sequence.incrementAndGet() + "@" + process, name, ttlMillis);
        byOwner.put(claim.owner(), claim);
        return claim;
    }

    static NodeStoppedException shuttingDown(String name) {
        return new NodeStoppedException("Lock '" + Arguments.printable(name)
                + "' was not acquired: the application is shutting down. Retry on another member.");
    }

    void remove(Claim claim) {
        byOwner.remove(claim.owner());
    }

    /** Whether this process asked for the ticket, but neither renews nor releases it. */
    boolean isOrphan(String owner) {
        return owner.endsWith(process) && !contains(owner);
    }

    int size() {
        return byOwner.size();
    }

    void releaseLater(Claim claim) {
        claim.end();
        claim.markSubmitted();
        byOwner.put(claim.owner(), claim);
    }

    boolean contains(String owner) {
        return byOwner.containsKey(owner);
    }

    Stream<Claim> stream() {
        return byOwner.values().stream();
    }

    @Override
    public void statusChanged(String owner, long status) {
        update(owner, status);
        clients.statusChanged(owner, status);
    }

    void update(String owner, long status) {
        Claim claim = byOwner.get(owner);
        if (claim != null) {
            claim.update(status);
        }
    }

    /** Rejects new claims. The others continue until {@link #close}. */
    void beginClose() {
        closed = true;
    }

    boolean isClosing() {
        return closed;
    }

    /** Open leases are left to expire, because their holders may still be working. */
    @Override
    public void close() {
        closed = true;
        byOwner.values().forEach(claim -> claim.end(LossCause.SHUTDOWN));
    }
}
