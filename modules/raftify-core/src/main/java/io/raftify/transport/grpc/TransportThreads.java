package io.raftify.transport.grpc;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.raftify.internal.DaemonThreads;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * All threads of one transport: event loops for streams, timeouts and callbacks; one thread for what anybody can make a
 * member do, which is to accept connections and compute TLS handshakes, so that heartbeats never wait behind them; and some
 * that prepare connections to peers. Nothing runs on gRPC's shared pools, which outlive a transport.
 */
final class TransportThreads {

    private static final String PREFIX = "raftify-";
    private static final String LOOP = "-io";

    private static final int MOST_LOOPS = 4;
    private static final Executor AFTER_CLOSE =
            DaemonThreads.named(PREFIX + "closed-transport").onDemand(MOST_LOOPS);

    private final EventLoopGroup loops;
    private final EventLoopGroup accepting;
    private final ExecutorService dialling;

    TransportThreads(String nodeId) {
        this.loops = loops(
                Math.max(2, Math.min(MOST_LOOPS, Runtime.getRuntime().availableProcessors())), PREFIX + nodeId + LOOP);
        this.accepting = loops(1, PREFIX + nodeId + "-handshake");
        this.dialling = Executors.newCachedThreadPool(dialThreads(PREFIX + nodeId + "-dial"));
    }

    private static EventLoopGroup loops(int count, String name) {
        return new MultiThreadIoEventLoopGroup(count, loopThreads(name), NioIoHandler.newFactory());
    }

    /** Netty's buffer caches need its own thread class, which always inherits thread locals. */
    private static ThreadFactory loopThreads(String pool) {
        DaemonThreads threads = DaemonThreads.named(pool).forApplicationCode();
        return new DefaultThreadFactory(pool, true) {
            @Override
            protected Thread newThread(Runnable task, String name) {
                return threads.adopt(super.newThread(task, name));
            }
        };
    }

    /** Numbered like the event loops. */
    private static ThreadFactory dialThreads(String pool) {
        DaemonThreads threads = DaemonThreads.named(pool).forApplicationCode();
        return new DefaultThreadFactory(pool, true) {
            @Override
            protected Thread newThread(Runnable task, String name) {
                Thread thread = threads.newThread(task);
                thread.setName(name);
                return thread;
            }
        };
    }

    EventLoopGroup loops() {
        return loops;
    }

    EventLoop nextLoop() {
        return loops.next();
    }

    /** The loop that runs the caller, or else any. */
    EventLoop ownLoop() {
        for (EventExecutor loop : loops) {
            if (loop.inEventLoop()) {
                return (EventLoop) loop;
            }
        }
        return nextLoop();
    }

    /** Has one thread. */
    EventLoopGroup accepting() {
        return accepting;
    }

    /** May block, as a lookup does for as long as the name server likes; each peer takes one thread at a time. */
    ExecutorService dialling() {
        return dialling;
    }

    /** Whether the thread is an event loop of any member's transport. */
    static boolean isLoop(Thread thread) {
        return thread.getName().startsWith(PREFIX) && thread.getName().contains(LOOP);
    }

    /** Runs a callback on the loop, or elsewhere if the loop has ended, since every callback must run. */
    static void run(EventLoop loop, Runnable callback) {
        try {
            loop.execute(callback);
        } catch (RejectedExecutionException loopHasEnded) {
            AFTER_CLOSE.execute(callback);
        }
    }

    /** Lets the loops finish what is queued and ends all threads; a name lookup under way ends in its own time. */
    void close() {
        dialling.shutdownNow();
        loops.shutdownGracefully(0, TransportLimits.CLOSE_MILLIS, TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(2 * TransportLimits.CLOSE_MILLIS);
        accepting.shutdownGracefully(0, TransportLimits.CLOSE_MILLIS, TimeUnit.MILLISECONDS);
    }
}
