package io.raftify.chaos.phase;

import io.raftify.engine.JRaftNodeProvider;
import io.raftify.member.MemberParts;
import io.raftify.member.common.FormatLevel;
import io.raftify.member.peers.MemberClock;
import io.raftify.node.RaftNodeSettings;
import io.raftify.seam.InternalNode;
import io.raftify.transport.FaultyTransport;
import io.raftify.transport.MemberTransport;
import io.raftify.transport.grpc.GrpcMemberTransport;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.commons.io.FileUtils;

/** A data directory and an address, on which one member after another runs with the real engine, files and gRPC. */
final class Host {

    /** One run of the member. Its start and its shutdown have threads of their own, because a hold can stop both. */
    final class Run {

        final Hold hold = new Hold();
        final HeldLedger ledger = new HeldLedger(hold, usesTables);
        final InternalNode node;
        private final HeldTransport.Pause pause = new HeldTransport.Pause();
        private final List<FaultyTransport> networks = new CopyOnWriteArrayList<>();
        private volatile boolean cut;
        private CompletableFuture<Void> started;
        private CompletableFuture<Void> closed;

        private Run() {
            node = (InternalNode) new MemberParts(
                            MemberParts::openStore,
                            this::connect,
                            JRaftNodeProvider.parts().engines())
                    .create(settings, ledger, MemberClock.SYSTEM, FormatLevel.HIGHEST);
        }

        private synchronized MemberTransport connect(RaftNodeSettings effective) {
            FaultyTransport network = new FaultyTransport(new GrpcMemberTransport(effective), 0);
            networks.add(network);
            if (cut) {
                cutOff();
            }
            return new HeldTransport(network, hold, pause);
        }

        synchronized void cutOff() {
            cut = true;
            networks.forEach(network -> PhaseCluster.NAMES.forEach(network::cut));
        }

        /** Calls in flight to the peer fail, as they do when a connection has timed out. */
        void resetConnection(Host peer) {
            networks.get(networks.size() - 1).breakStream(peer.name);
        }

        void pause() {
            pause.begin();
        }

        void heal() {
            synchronized (this) {
                cut = false;
                networks.forEach(FaultyTransport::healAll);
            }
            pause.end();
        }
    }

    final String name;
    private final RaftNodeSettings settings;
    private final boolean usesTables;
    private volatile Run run;
    private volatile Consumer<InternalNode> configuration = node -> {};

    Host(RaftNodeSettings settings, boolean usesTables) {
        this.name = settings.nodeId();
        this.settings = settings;
        this.usesTables = usesTables;
    }

    /** Applies to every later run, as a property does. */
    void configure(Consumer<InternalNode> configuration) {
        this.configuration = configuration;
    }

    Run run() {
        return Objects.requireNonNull(run, name + " is not running");
    }

    InternalNode node() {
        return run().node;
    }

    boolean isRunning() {
        Run current = run;
        if (current != null && current.started.isCompletedExceptionally()) {
            current.started.join();
        }
        return current != null && current.closed == null;
    }

    /** Does not wait for the start. */
    void start(Consumer<Run> before) {
        Run next = new Run();
        before.accept(next);
        next.started = inBackground(() -> {
            configuration.accept(next.node);
            next.node.start();
        });
        run = next;
    }

    void start() {
        start(any -> {});
    }

    /** Does not wait for the end. */
    void beginShutdown() {
        Run ending = run();
        if (ending.closed == null) {
            ending.closed = inBackground(ending.node::close);
        }
    }

    void stop() {
        if (run != null) {
            run.hold.release();
            beginShutdown();
            run.closed
                    .orTimeout(PhaseCluster.BOUND.toSeconds(), TimeUnit.SECONDS)
                    .join();
            run = null;
        }
    }

    /** Nothing that the member does after this moment reaches its peers or its next run. */
    void kill() throws IOException {
        run().cutOff();
        CrashImage image = CrashImage.of(settings.dataDir());
        stop();
        image.putBack();
    }

    void loseDisk() throws IOException {
        FileUtils.deleteDirectory(settings.dataDir().toFile());
    }

    static CompletableFuture<Void> inBackground(Runnable work) {
        return CompletableFuture.runAsync(work, task -> {
            Thread thread = new Thread(task, "phase-work");
            thread.setDaemon(true);
            thread.start();
        });
    }
}
