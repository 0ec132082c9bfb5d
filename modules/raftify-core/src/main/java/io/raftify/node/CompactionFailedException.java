package io.raftify.node;

import java.util.Map;
import java.util.TreeMap;

/**
 * {@link RaftNode#compact} did not finish on every member, so removed data may remain on those. Nothing is lost, and it can be repeated.
 *
 * @since 0.1.0
 */
public final class CompactionFailedException extends RaftException {

    private static final long serialVersionUID = 1L;

    private final TreeMap<String, String> failures;

    public CompactionFailedException(String message, Map<String, String> failures) {
        super(message);
        this.failures = new TreeMap<>(failures);
    }

    /** The cause for each member that failed or was unreachable, by node id. */
    public Map<String, String> failures() {
        return new TreeMap<>(failures);
    }
}
