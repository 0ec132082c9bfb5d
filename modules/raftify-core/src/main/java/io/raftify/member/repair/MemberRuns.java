package io.raftify.member.repair;

import io.raftify.member.common.FailStop;
import io.raftify.member.running.MemberSetup;
import io.raftify.member.running.RunningMember;
import io.raftify.node.NodeStoppedException;
import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNodeSettings;
import io.raftify.storage.MemberStore;
import io.raftify.storage.RepairEvidence;
import io.raftify.transport.MemberTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Starts and stops the {@link RunningMember}: once, and once more for each repair. Nothing starts or moves after {@link #close}. */
public final class MemberRuns {

    /** One run, on one disk. */
    record Run(RunningMember member, FailStop failStop, RepairConsent consent) {}

    private final RaftNodeSettings settings;
    private final MemberSetup setup;
    private final BiFunction<MemberStore, FailStop, RunningMember> factory;

    private volatile @Nullable Run current;
    private volatile FailStop failStop;

    /** Reaches the other members while there is no run. */
    private @Nullable MemberTransport standby;

    private MemberTransport.InboundHandler trustCalls =
            (peer, kind, payload, responder) -> responder.refuse("this member has no data directory");

    private boolean closed;

    public MemberRuns(MemberSetup setup, FailStop first, BiFunction<MemberStore, FailStop, RunningMember> factory) {
        this.settings = setup.settings();
        this.setup = setup;
        this.failStop = first;
        this.factory = factory;
    }

    @Nullable Run current() {
        return current;
    }

    public @Nullable RunningMember running() {
        Run run = current;
        return run == null ? null : run.member();
    }

    /** Why the latest run failed; null if it did not. */
    public @Nullable String failure() {
        return failStop.reason();
    }

    public @Nullable String redactedFailure() {
        return failStop.redactedReason();
    }

    /** Call before the start. */
    synchronized void serveTrust(MemberTransport.InboundHandler handler) {
        trustCalls = handler;
    }

    public synchronized void start() {
        requireOpen();
        MemberStore store = setup.stores().apply(settings);
        try {
            failStop.watch(store);
            RunningMember member = factory.apply(store, failStop);
            member.start();
            current = new Run(
                    member,
                    failStop,
                    member.serveRepairs(
                            own -> new RepairConsent(settings, member, own, setup.stateMachine(), failStop)));
            member.serveTrust(trustCalls);
        } catch (RuntimeException notStarted) {
            store.close();
            throw notStarted;
        }
    }

    /** Starts a run whose state machine still holds the state of an earlier one. */
    synchronized void restart() {
        stop();
        FailStop next = new FailStop();
        next.awaitsSnapshot(true);
        failStop = next;
        start();
    }

    synchronized Path moveAside(RepairEvidence evidence, String diskId, String cause) throws IOException {
        requireOpen();
        return evidence.moveAside(diskId, cause);
    }

    synchronized Path replaceSnapshot(RepairEvidence evidence, String name, String cause) throws IOException {
        requireOpen();
        return evidence.replaceSnapshot(name, cause);
    }

    synchronized RepairSurvey survey() {
        requireOpen();
        Run run = current;
        if (run != null) {
            return new RepairSurvey(settings, run.consent().parts().transport(), addresses -> {});
        }
        MemberTransport transport = standby != null ? standby : openStandby();
        return new RepairSurvey(settings, transport, addresses -> connect(transport, addresses));
    }

    private MemberTransport openStandby() {
        MemberTransport transport = setup.transports().apply(settings);
        try {
            transport.start(
                    (peer, kind, payload, responder) -> responder.refuse("this member is waiting for a repair"));
        } catch (RuntimeException notStarted) {
            transport.close();
            throw notStarted;
        }
        standby = transport;
        return transport;
    }

    private void connect(MemberTransport transport, Map<String, String> reported) {
        Map<String, PeerAddress> peers = new TreeMap<>(settings.peers());
        reported.forEach((peer, address) -> {
            if (!address.isEmpty()) {
                peers.putIfAbsent(peer, PeerAddress.parse(address));
            }
        });
        peers.remove(settings.nodeId());
        transport.peers(peers.keySet(), peers);
    }

    /** Ends the pause that {@link FailStop#end} began, unless the run has stopped since. */
    synchronized void resume() {
        if (current != null) {
            failStop.begin();
        }
    }

    /** Returns whether there was a run. */
    synchronized boolean stop() {
        if (standby != null) {
            standby.close();
            standby = null;
        }
        Run run = current;
        current = null;
        if (run != null) {
            run.member().close();
            run.consent().close();
        }
        return run != null;
    }

    public synchronized boolean close() {
        closed = true;
        return stop();
    }

    private void requireOpen() {
        if (closed) {
            throw new NodeStoppedException("The member was closed.");
        }
    }
}
