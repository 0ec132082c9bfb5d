package io.raftify.autoconfigure;

import io.raftify.replication.DeterminismCheck;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * How this application takes part in its cluster.
 *
 * @param enabled Whether to run a member. If not, replicated commands and queries are refused.
 * @param standalone Whether to run a durable single member, with defaults for node id, data directory and address. Default
 *     is true only for an unconfigured application in a Spring test or under DevTools. DevTools does not count on a cloud
 *     platform, or outside a Maven or Gradle project. With 'false', tests and DevTools get no member automatically.
 * @param nodeId Name of this member, one of the keys of 'raftify.cluster.peers'.
 * @param dataDir Directory for log and snapshots, one per member.
 */
@ConfigurationProperties("raftify")
record RaftifyProperties(
        @DefaultValue("true") boolean enabled,
        @Nullable Boolean standalone,
        @Nullable String nodeId,
        @Nullable String dataDir,
        @DefaultValue Cluster cluster,
        @DefaultValue Election election,
        @DefaultValue Proposal proposal,
        @DefaultValue Read read,
        @DefaultValue Determinism determinism,
        @DefaultValue Replay replay,
        @DefaultValue Repair repair,
        @DefaultValue State state,
        @DefaultValue Snapshot snapshot,
        @DefaultValue Storage storage,
        @DefaultValue Transport transport) {

    /**
     * @param name Name of the cluster; members of another cluster are refused.
     * @param peers Address of every member as 'host:port', this one included, by node id; a node id with other characters
     *     than letters, digits, '-' and '.' is written in brackets, as in '[node_1]'.
     * @param join Whether a member with an empty data directory asks a running cluster to add it. It lists itself and any member.
     *     It is ignored once the member has joined. It never overrides an operator: a demoted member stays a learner, and a
     *     removed one returns only through 'raftify add' or with a new data directory.
     * @param noMajorityTimeout How long commands and queries wait while this member reaches no majority of the members,
     *     instead of until their deadlines. Calls wait longer in the member's first 10 seconds.
     */
    record Cluster(
            @DefaultValue("raftify") String name,
            @DefaultValue Map<String, String> peers,
            @DefaultValue("false") boolean join,
            @DefaultValue("1s") Duration noMajorityTimeout) {}

    /**
     * @param timeout Time without a leader after which a follower begins an election; at most 10 minutes. A shorter one
     *     gives a faster failover, but more needless elections.
     * @param heartbeatInterval How often an idle leader says that it is there. Default is a tenth of the election
     *     timeout. It may be from 10 milliseconds to half the election timeout.
     * @param stepAsideAfter How long a leader may stall before it steps aside, whatever the cause. The default and the minimum
     *     is 2.5 seconds, or 2.5 election timeouts if that is longer.
     */
    record Election(
            @DefaultValue("1s") Duration timeout,
            @Nullable Duration heartbeatInterval,
            @Nullable Duration stepAsideAfter) {}

    /**
     * @param timeout Time by which the caller of a command learns its fate.
     * @param maxPending Commands in flight beyond which new ones are refused as overload. On the leader, a command counts
     *     until it has run, even after its timeout.
     * @param maxPendingBytes Bytes of commands in flight beyond which new ones are refused as overload.
     * @param maxSize Largest encoded command.
     * @param atomic Whether commands that do not state 'atomic' are rolled back below format level 5 too. Heap state that a
     *     command may change is then copied before it runs. The value 'false' fails the start. So does 'true' if a command
     *     states 'atomic = false'.
     * @param sendTransientFields Whether an argument that is sent as an object graph, such as one with an EnumSet, keeps the values
     *     of its transient fields. They are then stored in the log. Set it on members and clients.
     * @param takeTurns Whether the senders take turns under overload while this member leads. With 'false', commands keep the order
     *     of their arrival, so one sender's batch can make the calls of all others late.
     */
    record Proposal(
            @DefaultValue("5s") Duration timeout,
            @DefaultValue("10000") int maxPending,
            @DefaultValue("64MB") DataSize maxPendingBytes,
            @DefaultValue("1MB") DataSize maxSize,
            @Nullable Boolean atomic,
            @DefaultValue("false") boolean sendTransientFields,
            @DefaultValue("true") boolean takeTurns) {}

    /** @param timeout Time by which a query answers or fails, beside the time its own method takes. */
    record Read(@DefaultValue("5s") Duration timeout) {}

    /**
     * @param check What to do at the start about code that could give a wrong result: 'strict' fails the start, 'warn' logs
     *     each finding, and 'off' reports none.
     *     Commands called past their proxy are refused in any case.
     */
    record Determinism(@DefaultValue("strict") DeterminismCheck check) {}

    /**
     * @param acceptThrough Last log index up to which a replay may produce other results than were acknowledged. Set it only to
     *     the index that a parked member reports, and remove it afterwards.
     */
    record Replay(@DefaultValue("0") long acceptThrough) {}

    /**
     * Self-repair of a damaged or diverged member.
     *
     * @param automatic Whether this member replaces damaged or diverged data with that of the others without an operator.
     * @param maxAttempts Automatic repairs stop while the data directory holds the evidence of this many repairs.
     * @param scanInterval Shortest pause between two scans of log and snapshot for damage, if repair is automatic; 0 for no scans.
     */
    record Repair(
            @DefaultValue("false") boolean automatic,
            @DefaultValue("3") int maxAttempts,
            @DefaultValue("1m") Duration scanInterval) {}

    /**
     * @param discard Fields whose stored data a removal may delete, or an edited constructor may change: 'bean.field', 'Class.field' for a field of a value, or
     *     'bean' for streamed state.
     */
    record State(@DefaultValue Set<String> discard) {}

    /**
     * A snapshot is written when one of the two is reached and the log since the last snapshot is as large as that one; earlier
     * if the disk gets short of room.
     *
     * @param entries Least number of applied commands since the last snapshot; 0 if it does not matter.
     * @param bytes Least size of the applied commands since the last snapshot; 0 if it does not matter.
     * @param interval Time after which a snapshot is also written if anything was applied since the last one; 0 if it does
     *     not matter.
     * @param shutdownTimeout How long a graceful shutdown waits for its snapshot; 0 to write none.
     */
    record Snapshot(
            @DefaultValue("100000") int entries,
            @DefaultValue("64MB") DataSize bytes,
            @DefaultValue("0") Duration interval,
            @DefaultValue("20s") Duration shutdownTimeout) {}

    /**
     * @param type What the log is kept in: 'file'; 'lmdb'; 'memory', which loses everything when the process ends; 'rocksdb', with the
     *     dependency raftify-rocksdb; or a store of the application's own. Default is the type that the data directory
     *     already holds, or else 'file'.
     * @param minFreeSpace What is to stay free on the disk of the data directory; with less, commands are refused. 0 for no
     *     limit. Any other value must be at least four times 'raftify.proposal.max-size'.
     */
    record Storage(
            @Nullable String type,
            @DefaultValue("64MB") DataSize minFreeSpace,
            @DefaultValue Lmdb lmdb) {

        /**
         * Settings of the LMDB store.
         *
         * @param mapSize Initial size of the LMDB memory map, in whole MiB. The map grows on demand.
         */
        record Lmdb(@DefaultValue("256MB") DataSize mapSize) {}
    }

    /**
     * @param allowInsecure Whether plain text may leave the loopback interface.
     * @param bindAddress Local address to listen on. Default is loopback while plain text stays there, else all.
     * @param maxFrameSize Largest message between members; at least 'raftify.proposal.max-size' plus 1 MB.
     */
    record Transport(
            @DefaultValue Ssl ssl,
            @DefaultValue("false") boolean allowInsecure,
            @Nullable String bindAddress,
            @DefaultValue("8MB") DataSize maxFrameSize) {

        /**
         * @param bundle Name of the SSL bundle for mutual TLS between members. Without 'key.alias', a member takes the key whose
         *     certificate has its node id. The bundle's 'options.enabled-protocols' and 'options.ciphers' apply, and so does the
         *     JDK's 'jdk.tls.disabledAlgorithms'.
         */
        record Ssl(@Nullable String bundle) {}
    }
}
