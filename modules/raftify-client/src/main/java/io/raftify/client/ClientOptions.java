package io.raftify.client;

/**
 * Which members a client calls. Immutable.
 *
 * @since 0.1.0
 */
public final class ClientOptions {

    private static final ClientOptions DEFAULTS = new ClientOptions("", true, false);

    final String clusterName;
    final boolean discovery;
    final boolean queriesOnFollowers;

    private ClientOptions(String clusterName, boolean discovery, boolean queriesOnFollowers) {
        this.clusterName = clusterName;
        this.discovery = discovery;
        this.queriesOnFollowers = queriesOnFollowers;
    }

    /** The client stays with the cluster that answers first, learns its members, and prefers the leader. */
    public static ClientOptions defaults() {
        return DEFAULTS;
    }

    /** Accepts only members with this {@code raftify.cluster.name}. */
    public ClientOptions withClusterName(String name) {
        return new ClientOptions(name.strip(), discovery, queriesOnFollowers);
    }

    /** Whether the client tries the addresses that members advertise when none of its own works. */
    public ClientOptions withDiscovery(boolean enabled) {
        return new ClientOptions(clusterName, enabled, queriesOnFollowers);
    }

    /** Whether queries go to a follower, where a slow one does not delay commands. */
    public ClientOptions withQueriesOnFollowers(boolean enabled) {
        return new ClientOptions(clusterName, discovery, enabled);
    }
}
