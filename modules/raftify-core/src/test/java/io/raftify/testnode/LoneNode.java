package io.raftify.testnode;

import io.raftify.node.CallKey;
import io.raftify.node.ClusterChange;
import io.raftify.node.CommittedCommand;
import io.raftify.node.CompactionReport;
import io.raftify.node.DeploymentStatus;
import io.raftify.node.FormatStatus;
import io.raftify.node.KeyPolicy;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.ReadBound;
import io.raftify.node.RepairEvent;
import io.raftify.node.RepairSettings;
import io.raftify.seam.ClientCall;
import io.raftify.seam.Impairment;
import io.raftify.seam.InternalNode;
import io.raftify.seam.KeyBudget;
import io.raftify.seam.KeyRetention;
import io.raftify.seam.TableSpace;
import io.raftify.seam.TimingListener;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The base of a {@link InternalNode} that has neither peers nor a disk. A subclass decides how proposals and reads reach its state machine. */
@NullMarked
public abstract class LoneNode implements InternalNode {

    private volatile boolean paused;

    @Override
    public CompletableFuture<Long> leaseReadIndex(Duration timeout) {
        return readIndex(timeout);
    }

    @Override
    public CompletableFuture<Long> boundedReadIndex(ReadBound bound, Duration timeout) {
        return readIndex(timeout);
    }

    @Override
    public CompletableFuture<byte[]> proposeWithShortLivedKey(byte[] command, CallKey key, Duration timeout) {
        return propose(command, key, timeout);
    }

    @Override
    public CompletableFuture<byte[]> proposeForClient(
            byte[] command, ClientCall call, @Nullable CallKey key, boolean shortLived, Duration timeout) {
        byte[] name = ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(call.session())
                .putLong(call.sequence())
                .array();
        return propose(command, key != null ? key : new CallKey(name, 0, new byte[0]), timeout);
    }

    @Override
    public Instant clusterTime() {
        return Instant.now();
    }

    @Override
    public FormatStatus formatStatus() {
        return new FormatStatus(formatLevel(), formatLevel(), false, List.of(), List.of());
    }

    @Override
    public void addNotice(String name, Supplier<@Nullable String> message) {
        addWarning(name, message);
    }

    @Override
    public Map<String, String> operatorWarnings() {
        return warnings();
    }

    @Override
    public @Nullable String redactedFailure() {
        return status().failure();
    }

    @Override
    public CompletableFuture<Long> snapshotForBackup() {
        return snapshot();
    }

    @Override
    public long coveredIndex() {
        return status().snapshotIndex();
    }

    @Override
    public CompletableFuture<Boolean> changeIfNeeded(ClusterChange change, Duration timeout) {
        return change(change, timeout).thenApply(done -> true);
    }

    @Override
    public @Nullable Duration clockSkew() {
        return null;
    }

    @Override
    public @Nullable Duration clusterTimeLead() {
        return null;
    }

    @Override
    public TableSpace tableSpace() {
        return TableSpace.NONE;
    }

    @Override
    public KeyRetention keyRetention() {
        return KeyRetention.NONE;
    }

    @Override
    public KeyBudget keyBudget() {
        return KeyBudget.NONE;
    }

    @Override
    public Map<String, String> warnings() {
        return Map.of();
    }

    @Override
    public Map<String, Impairment> impairedMembers() {
        return Map.of();
    }

    @Override
    public Map<String, String> stalledMembers() {
        return Map.of();
    }

    @Override
    public Set<String> divergedPeers() {
        return Set.of();
    }

    @Override
    public DeploymentStatus deployment() {
        return DeploymentStatus.UNKNOWN;
    }

    @Override
    public boolean enableCommands() {
        return false;
    }

    @Override
    public double applyUtilization() {
        return 0;
    }

    @Override
    public double applyBlocked() {
        return 0;
    }

    @Override
    public int pendingProposals() {
        return 0;
    }

    @Override
    public @Nullable RepairEvent pendingRepair() {
        return null;
    }

    @Override
    public @Nullable String clusterId() {
        return null;
    }

    @Override
    public @Nullable String recoveredClusterId() {
        return null;
    }

    @Override
    public List<CommittedCommand> commands(long from, int entries) {
        return List.of();
    }

    @Override
    public boolean handOverLeadership(Duration timeout) {
        return false;
    }

    @Override
    public void limitFormatLevel(int maxLevel) {}

    @Override
    public void stepAsideAfter(Duration patience) {}

    @Override
    public void takeTurns(boolean enabled) {}

    @Override
    public void addWarning(String name, Supplier<@Nullable String> message) {}

    @Override
    public void addTimingListener(TimingListener listener) {}

    @Override
    public void configureRepair(RepairSettings settings) {}

    @Override
    public CompletableFuture<Void> setKeyPolicy(KeyPolicy policy, Duration timeout) {
        return CompletableFuture.failedFuture(unsupported());
    }

    @Override
    public CompletableFuture<Void> openDiskReserve(Set<String> commands, Duration duration) {
        return CompletableFuture.failedFuture(unsupported());
    }

    @Override
    public CompletableFuture<Boolean> upgradeFormat(Duration timeout, boolean confirmed) {
        return CompletableFuture.failedFuture(unsupported());
    }

    @Override
    public CompletableFuture<Boolean> repair(Duration timeout) {
        return CompletableFuture.failedFuture(unsupported());
    }

    @Override
    public CompletableFuture<Boolean> trust(Duration timeout) {
        return CompletableFuture.failedFuture(unsupported());
    }

    @Override
    public CompletableFuture<CompactionReport> compact(long index, Duration timeout) {
        return CompletableFuture.failedFuture(unsupported());
    }

    @Override
    public CompletableFuture<Void> recover() {
        return CompletableFuture.failedFuture(unsupported());
    }

    /** From now on, no timer or effect starts. */
    public void pause() {
        paused = true;
    }

    @Override
    public boolean isPaused() {
        return paused;
    }

    @Override
    public CompletableFuture<Boolean> resume(boolean force, Duration timeout) {
        return CompletableFuture.failedFuture(unsupported());
    }

    @Override
    public void guardFounding(Supplier<@Nullable String> objection) {
        throw unsupported();
    }

    @Override
    public CompletableFuture<Void> change(ClusterChange change, Duration timeout) {
        return CompletableFuture.failedFuture(unsupported());
    }

    @Override
    public void restoreIfEmpty(String name, Consumer<OutputStream> download) {
        throw unsupported();
    }

    @Override
    public void backUp(OutputStream out) {
        throw unsupported();
    }

    private static ProposalRejectedException unsupported() {
        return new ProposalRejectedException("This member has neither peers nor a disk.");
    }
}
