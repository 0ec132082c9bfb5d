package io.raftify.seam;

import io.raftify.node.CallKey;
import io.raftify.node.ClusterChange;
import io.raftify.node.CommittedCommand;
import io.raftify.node.ExpiredCallException;
import io.raftify.node.InvalidSettingException;
import io.raftify.node.NodeStatus;
import io.raftify.node.PeerStatus;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.RepairEvent;
import io.raftify.node.StateMachine;
import io.raftify.node.StorageStatus;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What only raftify's own modules ask of a member. Every node from {@link RaftNode#create} implements it, and the rules of
 * {@link RaftNode} for threads and futures apply.
 *
 * @since 0.1.0
 */
@NullMarked
public interface InternalNode extends RaftNode {

    /**
     * Tells every other member something about the application here: within a second those hear it that are connected,
     * the others as soon as they are. Callable in every state, also before start. Not replicated, not kept on any disk.
     *
     * @param part names what is told, among other things that are told; what was told under it before is replaced
     * @param content opaque to the members; empty takes it back
     * @throws IllegalArgumentException if all parts together have more than {@value RaftNode#MAX_ANNOUNCEMENT_BYTES} bytes
     */
    void announce(String part, byte[] content);

    /** The part that a member announces when it is closed without a failure. It tells a restart from a crash. */
    String SHUTDOWN_PART = "shutdown";

    /**
     * What another member last announced under a name. It is remembered while that member is down, but only as long as
     * this one runs. A member that was never heard of since has no {@linkplain PeerStatus#role() role} in
     * {@link #status()}.
     *
     * @return null if it announced nothing of that name, or was never heard of
     */
    byte @Nullable [] announced(String nodeId, String part);

    /**
     * The commands in this member's log that it has applied, oldest first. What a snapshot covers may be gone from the log, and some
     * entries hold no command. Reads the disk.
     *
     * @param from the first index to look at
     * @param entries how many entries to look at, at most {@value #MOST_ENTRIES}
     */
    List<CommittedCommand> commands(long from, int entries);

    /** For {@link #commands}. */
    int MOST_ENTRIES = 1_000;

    /**
     * How far this member's wall clock is ahead of the time that a majority of the voters agrees on; negative if it is behind.
     *
     * @return null until a majority has reported its clocks
     */
    @Nullable Duration clockSkew();

    /**
     * How far {@link #clusterTime()} is ahead of the time that a majority of the voters agrees on, because the log has entries with a
     * later time; normally zero.
     *
     * @return null until a majority has reported its clocks
     */
    @Nullable Duration clusterTimeLead();

    /**
     * The size of this member's table file, which {@link StorageStatus#sizeBytes()} does not include. No I/O; callable in every state.
     */
    TableSpace tableSpace();

    /** The idempotency keys that this member retains. No I/O; callable in every state. */
    KeyRetention keyRetention();

    /** The limits on idempotency keys at this member's applied index, and their use. No I/O; callable in every state. */
    KeyBudget keyBudget();

    /** Like {@link #propose(byte[], CallKey, Duration)}, for a key that is needed for at most five minutes. */
    CompletableFuture<byte[]> proposeWithShortLivedKey(byte[] command, CallKey key, Duration timeout);

    /**
     * Proposes one attempt of a client's command. It fails with {@link ExpiredCallException} if an earlier one may be forgotten.
     *
     * @param key null if the call has a session
     */
    CompletableFuture<byte[]> proposeForClient(
            byte[] command, ClientCall call, @Nullable CallKey key, boolean shortLived, Duration timeout);

    /** The state machine with which this member was created. Only the member may drive it. */
    StateMachine stateMachine();

    /**
     * Sets how long this member may stall as the leader before it steps aside, whatever the cause. Call it before {@link #start()}. The
     * default, which is also the minimum, is 2.5 seconds, or 2.5 election timeouts if that is longer.
     *
     * @throws InvalidSettingException if the time is below the minimum
     */
    void stepAsideAfter(Duration patience);

    /**
     * Sets whether the senders take turns under overload while this member leads, which is the default. With {@code false}, commands enter
     * the log in the order of their arrival, so one sender's batch can make the calls of all others late. Call it before {@link #start()}.
     */
    void takeTurns(boolean enabled);

    /**
     * Registers a source of {@link #warnings()} for the life of this node, so call it once per source. The messages of sources with
     * the same name are joined. Callable in every state and from any thread.
     *
     * @param name the key of the warning, in camel case
     * @param message returns the event, its cause and the action as sentences, or null while there is nothing to report. It is called
     *     on any thread whenever the warnings are read, and must not block or return application data
     */
    void addWarning(String name, Supplier<@Nullable String> message);

    /**
     * Like {@link #addWarning}, for a message that needs no operator, such as advice about the application's code. It appears in
     * {@link #warnings()}, but not in {@link #operatorWarnings()}, so it fires no alert.
     */
    void addNotice(String name, Supplier<@Nullable String> message);

    /** The {@link #warnings()} without the messages of {@link #addNotice}. No I/O; callable in every state. */
    Map<String, String> operatorWarnings();

    /**
     * The members, including this one, that are running but impaired, by node id. Peers report once a second. No I/O; callable in
     * every state.
     */
    Map<String, Impairment> impairedMembers();

    /**
     * The members that run but do not get on with work that the others could do, including this one, by node id. Each value says in
     * sentences what that member waits for, and what to check. No I/O; callable in every state.
     */
    Map<String, String> stalledMembers();

    /**
     * The other members whose state has diverged according to their last report, by node id. {@link PeerStatus#parked()} has the
     * reason. This member's own divergence is the {@linkplain #warnings() warning} {@code diverged}. No I/O; callable in every state.
     */
    Set<String> divergedPeers();

    /**
     * Like {@link NodeStatus#failure()}, without the message of what a command threw, which can quote the command's arguments. Null
     * if this member has not failed. No I/O; callable in every state.
     */
    @Nullable String redactedFailure();

    /** Registers a listener for durations. */
    void addTimingListener(TimingListener listener);

    /**
     * The share of the last ten seconds in which this member has applied entries, from 0 to 1. Waits for queries and captures do not count.
     * Callable in every state.
     */
    double applyUtilization();

    /**
     * The share of the last ten seconds in which entries have waited for queries and captures that held the state, from 0 to 1. The member has
     * reached its capacity when this and {@link #applyUtilization()} add up to 1. Callable in every state.
     */
    double applyBlocked();

    /** The proposals in flight on this member, including those that followers forwarded to it. Callable in every state. */
    int pendingProposals();

    /** As {@link #change}, but completes with false if the cluster was already as requested. */
    CompletableFuture<Boolean> changeIfNeeded(ClusterChange change, Duration timeout);

    /**
     * Sets what is asked before empty members found a new cluster. Only the member that would create the cluster's id asks. It repeats the
     * question every few seconds, or fails its start if it has no peers. Call it before {@link #start()}.
     *
     * @param objection returns the cause and the action as sentences, or null if the cluster may be founded. It may block for a bounded time
     */
    void guardFounding(Supplier<@Nullable String> objection);

    /** The latest step of a repair that is needed or in progress; null if there is none. */
    @Nullable RepairEvent pendingRepair();

    /**
     * Fills an empty data directory from a backup, from which {@link #start()} then begins a new cluster. Call it before the start.
     * It blocks until every listed member has answered, and restores only if none has data. If several members make this call, the
     * first by name restores. A member that does not restore never creates a cluster: it joins, as with {@link RaftNodeSettings#join()}.
     *
     * @param name identifies the backup, and must be the same on all members that make this call
     * @param download writes what {@link #backUp} wrote; called only if this member restores
     * @throws InvalidSettingException if a member does not answer, or the backup is unreadable or damaged; the directory stays empty
     */
    void restoreIfEmpty(String name, Consumer<OutputStream> download);

    /**
     * Distinguishes this cluster from others of the same name. A restore or {@linkplain #recover() recovery} changes it.
     *
     * @return null while this member does not know it, and without a data directory
     */
    @Nullable String clusterId();

    /**
     * The {@link #clusterId()} that this member had before it {@linkplain #recover() recovered} the cluster.
     *
     * @return null on any other member
     */
    @Nullable String recoveredClusterId();

    /**
     * Writes a {@link #snapshot()} for a backup that every leader would take. A leader does not step aside while it captures its state for
     * this snapshot, because its successor would only begin again. That holds for 80 seconds, or for 80 election timeouts if that is longer.
     */
    CompletableFuture<Long> snapshotForBackup();

    /**
     * The last entry after which the state was that of the newest snapshot. It exceeds {@link NodeStatus#snapshotIndex} if entries that
     * only compare the members' states follow that snapshot. Callable in every state.
     */
    long coveredIndex();
}
