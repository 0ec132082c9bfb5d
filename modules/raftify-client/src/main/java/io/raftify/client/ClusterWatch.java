package io.raftify.client;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.raftify.client.wire.Changes;
import io.raftify.client.wire.WatchRequest;
import io.raftify.client.wire.WatchServiceGrpc;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one {@code Watch} stream open, to any member that answers. Confined to the thread of its executor. Internal to raftify.
 *
 * @since 0.1.0
 */
public final class ClusterWatch {

    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long RETRY_MILLIS = 20;
    private static final long ROUND_RETRY_MILLIS = 500;

    /** Called on the executor's thread. */
    public interface Observer {

        /** The headers of the next stream. */
        Map<String, String> headers();

        void received(Changes frame);

        /** Reports a failed stream, and whether every member has now failed in turn. */
        void failed(String problem, boolean everywhere);
    }

    private final ClusterConnection connection;
    private final Members members;
    private final ScheduledExecutorService thread;
    private final Observer observer;
    private final List<String> failures = new ArrayList<>();

    private WatchRequest request = WatchRequest.getDefaultInstance();
    private @Nullable Stream current;
    private Connection member;

    /** The executor must have a single thread. */
    public ClusterWatch(ClusterConnection connection, ScheduledExecutorService thread, Observer observer) {
        this.connection = connection;
        this.members = connection.members();
        this.thread = thread;
        this.observer = observer;
        // Spreads the clients over the members.
        this.member = members.listed()
                .get(ThreadLocalRandom.current().nextInt(members.listed().size()));
    }

    /** Opens the stream, or replaces it if the request has changed. */
    public void watch(WatchRequest wanted) {
        if (current == null || !wanted.equals(request.toBuilder().clearResume().build())) {
            request = wanted;
            open();
        }
    }

    public void close() {
        if (current != null) {
            current.end();
            current = null;
        }
    }

    private void open() {
        close();
        members.maintain(System.nanoTime(), connection::probe);
        if (!members.usable().contains(member)) {
            member = members.first(false);
        }
        members.using(member);
        current = new Stream(member);
        current.start();
    }

    private final class Stream extends ClientCall.Listener<Changes> {

        private final Connection target;
        private final Pulse link;
        private final ManagedChannel channel;
        private final int replacements = members.cluster().replacements();
        private @Nullable ClientCall<WatchRequest, Changes> call;
        private long lastHeard = System.nanoTime();
        private boolean answered;
        private boolean ended;

        Stream(Connection target) {
            this.target = target;
            this.link = target.link();
            this.channel = target.channel();
        }

        void start() {
            try {
                Metadata headers = new Metadata();
                observer.headers()
                        .forEach((name, value) ->
                                headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value));
                call = channel.newCall(WatchServiceGrpc.getWatchMethod(), CallOptions.DEFAULT.withExecutor(thread));
                call.start(this, headers);
                call.sendMessage(request);
                call.halfClose();
                call.request(2);
                lastHeard = System.nanoTime();
                checkSilence();
            } catch (RuntimeException failure) {
                fail("was not asked: " + failure);
            }
        }

        private void checkSilence() {
            if (ended) {
                return;
            }
            long left = lastHeard + SILENCE_NANOS - System.nanoTime();
            if (left > 0) {
                var unused = thread.schedule(this::checkSilence, left, TimeUnit.NANOSECONDS);
                return;
            }
            target.replaceIfSilent(link, lastHeard + 1);
            target.replace(link);
            fail("was silent for 3 s");
        }

        @Override
        public void onMessage(Changes frame) {
            if (ended || call == null) {
                return;
            }
            if (!target.isListed()) {
                members.maintain(System.nanoTime(), connection::probe);
            }
            if (!members.usable().contains(target)
                    || replacements != members.cluster().replacements()) {
                reopenAfter(0);
                return;
            }
            observer.received(frame);
            request = request.toBuilder().setResume(frame.getPosition()).build();
            answered = true;
            failures.clear();
            lastHeard = System.nanoTime();
            call.request(1);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (ended) {
                return;
            }
            if (status.isOk() && answered) {
                reopenAfter(0);
                return;
            }
            if (status.getCode() == Status.Code.UNAVAILABLE) {
                // Behind a balancer, only another connection reaches another member.
                target.replace(link);
            }
            fail("answered " + status.getCode()
                    + (status.getDescription() != null ? ": " + status.getDescription() : "")
                    + switch (status.getCode()) {
                        case UNAUTHENTICATED, PERMISSION_DENIED ->
                            " (permit raftify.v1.WatchService/Watch on the members, and send the client's own credentials)";
                        case UNIMPLEMENTED -> " (set raftify.service.enabled=true on the members)";
                        default -> "";
                    });
        }

        private void fail(String reason) {
            failures.add(channel.authority() + " " + reason);
            boolean everywhere = failures.size() >= members.usable().size();
            observer.failed(String.join("; ", failures), everywhere);
            if (everywhere) {
                failures.clear();
            }
            member = Objects.requireNonNullElse(members.after(target, any -> true), target);
            reopenAfter(everywhere ? ROUND_RETRY_MILLIS : RETRY_MILLIS);
        }

        private void reopenAfter(long millis) {
            end();
            Runnable reopen = () -> {
                if (equals(current)) {
                    open();
                }
            };
            var unused = thread.schedule(reopen, millis, TimeUnit.MILLISECONDS);
        }

        void end() {
            if (!ended && call != null) {
                call.cancel("The client ended the stream", null);
            }
            ended = true;
        }
    }
}
