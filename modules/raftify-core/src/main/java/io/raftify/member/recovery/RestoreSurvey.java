package io.raftify.member.recovery;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.internal.StartupWait;
import io.raftify.member.common.MemberCall;
import io.raftify.member.peers.IncompatiblePeers;
import io.raftify.member.peers.PeerRefusal;
import io.raftify.member.wire.MemberQuery;
import io.raftify.member.wire.MemberReport;
import io.raftify.node.RaftNodeSettings;
import io.raftify.transport.CallFailure;
import io.raftify.transport.MemberTransport;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out, before a member starts, whether it may restore a backup: only if every listed member is empty. The member's empty disk
 * alone cannot distinguish a lost cluster from a lost disk. Meanwhile it withholds its report, without which empty members create no
 * cluster.
 */
final class RestoreSurvey implements MemberTransport.InboundHandler {

    private static final Logger log = LoggerFactory.getLogger(RestoreSurvey.class);

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final long REMINDER_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Ends the refusal of a member that no longer yields to an earlier name. */
    private static final String DECIDED = " [decided]";

    private final String self;
    private final Set<String> listed;
    private final String backup;
    private final MemberTransport transport;
    private final ByteString query;
    private final CompletableFuture<String> objection = new CompletableFuture<>();
    private volatile boolean decided;

    RestoreSurvey(RaftNodeSettings settings, String backup, MemberTransport transport) {
        this.self = settings.nodeId();
        this.listed = settings.peers().keySet();
        this.backup = backup;
        this.transport = transport;
        // It names no disk, so a peer remembers none.
        this.query = MemberQuery.newBuilder()
                .setRelease(IncompatiblePeers.RELEASE)
                .setAddress(settings.address().toString())
                .build()
                .toByteString();
    }

    /**
     * Starts the transport, and returns why this member must not restore; null if it may.
     *
     * @throws IOException if a member does not answer in time, or names another backup
     */
    @Nullable String objection(Duration timeout) throws IOException {
        transport.start(this);
        long began = System.nanoTime();
        long reminded = began;
        for (Map<String, String> silent = askAll(); !silent.isEmpty() && !objection.isDone(); silent = askAll()) {
            if (System.nanoTime() - began > timeout.toNanos()) {
                throw new IOException("these members did not answer within " + timeout.toSeconds()
                        + " s, and may have newer data: " + silent + ". Start all members");
            }
            if (System.nanoTime() - reminded > REMINDER_NANOS) {
                reminded = System.nanoTime();
                log.warn(
                        "Member {} restores {} only if all other members are empty. Start these: {}",
                        self,
                        backup,
                        silent);
            }
            StartupWait.pause(PAUSE);
        }
        transport.awaitCallers(objection);
        decided = !objection.isDone();
        return decided ? null : objection.join();
    }

    /** Returns the members that did not answer, each with the cause. */
    private Map<String, String> askAll() throws IOException {
        Map<String, String> silent = new TreeMap<>();
        for (String peer : new TreeSet<>(listed)) {
            String cause = peer.equals(self) ? null : ask(peer);
            if (cause != null) {
                silent.put(peer, cause);
            }
        }
        return silent;
    }

    private @Nullable String ask(String peer) throws IOException {
        if (!transport.connected(peer)) {
            return Objects.requireNonNullElse(transport.connection(peer).lastError(), "not connected");
        }
        CompletableFuture<Answer> answered = new CompletableFuture<>();
        transport.call(
                peer,
                MemberCall.REPORT,
                query,
                CALL_TIMEOUT,
                (report, failure) -> answered.complete(new Answer(report, failure)));
        StartupWait.required(answered::isDone, CALL_TIMEOUT);
        Answer answer = answered.join();
        if (answer.report() != null) {
            reported(peer, answer.report());
            return null;
        }
        String refusal = Objects.requireNonNull(answer.failure()).message();
        PeerRefusal kind = PeerRefusal.of(answer.failure());
        if (kind == null) {
            return refusal;
        }
        if (kind != PeerRefusal.RESTORING) {
            objection.complete(peer + " already has data");
        } else if (refusal.endsWith(intention(peer) + DECIDED)) {
            objection.complete(peer + " restores it");
        } else if (!refusal.endsWith(intention(peer))) {
            throw new IOException(peer + " names another backup (" + refusal + "). Use the same value on all members");
        } else if (peer.compareTo(self) < 0) {
            objection.complete(peer + " precedes it by name");
        }
        return null;
    }

    private record Answer(
            @Nullable ByteString report, @Nullable CallFailure failure) {}

    private void reported(String peer, ByteString answer) throws InvalidProtocolBufferException {
        MemberReport report = MemberReport.parseFrom(answer);
        if (report.getLastIndex() > 0 || report.getAppliedIndex() > 0 || report.getReentering()) {
            objection.complete(peer + " belongs to an existing cluster");
        }
    }

    private String intention(String member) {
        return member + " is about to restore " + backup;
    }

    @Override
    public void receive(String peer, int kind, ByteString payload, MemberTransport.Responder responder) {
        responder.refuse(PeerRefusal.RESTORING.withCode(intention(self) + (decided ? DECIDED : "")));
    }

    /** The settings may lack members that were added later. Those keep dialing, as for {@link FounderGuard}. */
    @Override
    public void dialledBy(String nodeId, @Nullable String knownDisk) {
        if (!listed.contains(nodeId) && !"".equals(knownDisk)) {
            objection.complete(nodeId + " knows it as a member of an existing cluster");
        }
    }
}
