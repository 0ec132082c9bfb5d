package io.raftify.member.compaction;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.member.common.MemberCall;
import io.raftify.member.common.MemberContext;
import io.raftify.member.consensus.Membership;
import io.raftify.member.wire.CompactionProgress;
import io.raftify.member.wire.CompactionProgress.State;
import io.raftify.member.wire.CompactionRequest;
import io.raftify.node.CompactionFailedException;
import io.raftify.node.CompactionReport;
import io.raftify.node.NodeStoppedException;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.transport.CallFailure;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Asks every member to compact, and polls them until all have finished or failed. Thread-safe; nothing here blocks. */
public final class ClusterCompaction {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);

    /** A member that gives no answer for this long counts as unreachable. */
    private static final Duration MAX_SILENCE = Duration.ofSeconds(5);

    private final MemberContext context;
    private final Supplier<Membership> members;
    private final LocalCompaction local;
    private final Supplier<List<String>> retained;
    private final Set<Request> requests = ConcurrentHashMap.newKeySet();

    /** The latest request that timed out. Its continuation must not start the failed members again, or it might never end. */
    private final AtomicReference<@Nullable Request> timedOut = new AtomicReference<>();

    ClusterCompaction(
            MemberContext context,
            Supplier<Membership> members,
            LocalCompaction local,
            Supplier<List<String>> retained) {
        this.context = context;
        this.members = members;
        this.local = local;
        this.retained = retained;
    }

    /** See {@link io.raftify.node.RaftNode#compact(long, Duration)}. */
    public CompletableFuture<CompactionReport> compact(long index, Duration timeout) {
        Request request = new Request(index, timeout);
        Request earlier = timedOut.getAndSet(null);
        if (earlier != null && earlier.index == index) {
            earlier.failures().forEach((member, cause) -> request.answered(member, progress(State.FAILED, cause)));
        }
        requests.add(request);
        request.schedule(Duration.ZERO);
        return request.result.whenComplete((report, failure) -> requests.remove(request));
    }

    public void close() {
        requests.forEach(Request::stop);
    }

    private final class Request {

        private final long index;
        private final long deadline;
        private final CompletableFuture<CompactionReport> result = new CompletableFuture<>();
        private final Map<String, CompactionProgress> answers = new TreeMap<>();
        private final Map<String, Long> heardAt = new HashMap<>();
        private final Set<String> asked = new HashSet<>();

        Request(long index, Duration timeout) {
            this.index = index;
            this.deadline = System.nanoTime() + timeout.toNanos();
        }

        void schedule(Duration delay) {
            try {
                var unused = context.clock().schedule(this::poll, delay.toMillis(), TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException closing) {
                stop();
            }
        }

        void stop() {
            result.completeExceptionally(new NodeStoppedException(
                    "Compaction is not confirmed: this member is closing. Repeat it on another member."));
        }

        private void poll() {
            try {
                // Read each time: a member that joins meanwhile may receive old files.
                Set<String> all = members.get().all();
                all.add(context.self());
                all.stream().filter(this::beginAsking).forEach(this::ask);
                if (!finish(all)) {
                    schedule(POLL_INTERVAL);
                }
            } catch (RuntimeException failed) {
                result.completeExceptionally(failed);
            }
        }

        private synchronized boolean beginAsking(String member) {
            heardAt.putIfAbsent(member, System.nanoTime());
            answers.putIfAbsent(member, progress(State.WORKING, "it has not answered yet"));
            return is(member, State.WORKING) && asked.add(member);
        }

        private boolean is(String member, State state) {
            CompactionProgress answer = answers.get(member);
            return answer != null && answer.getState() == state;
        }

        private void ask(String member) {
            if (member.equals(context.self())) {
                answered(member, local.request(index));
                return;
            }
            ByteString request =
                    CompactionRequest.newBuilder().setIndex(index).build().toByteString();
            context.transport()
                    .call(
                            member,
                            MemberCall.COMPACT,
                            request,
                            CALL_TIMEOUT,
                            (answer, failure) -> received(member, answer, failure));
        }

        private void received(String member, @Nullable ByteString answer, @Nullable CallFailure failure) {
            try {
                if (answer != null) {
                    answered(member, CompactionProgress.parseFrom(answer));
                } else if (failure != null) {
                    String kind =
                            failure.kind() == CallFailure.Kind.REFUSED ? "it rejects the request" : "it is unreachable";
                    silent(member, kind + " (" + failure.message() + ")");
                }
            } catch (InvalidProtocolBufferException malformed) {
                silent(member, "its answer is malformed");
            }
        }

        private synchronized void answered(String member, CompactionProgress progress) {
            asked.remove(member);
            heardAt.put(member, System.nanoTime());
            answers.put(member, progress);
        }

        private synchronized void silent(String member, String cause) {
            asked.remove(member);
            boolean lost = System.nanoTime() - heardAt.getOrDefault(member, 0L) > MAX_SILENCE.toNanos();
            answers.put(member, progress(lost ? State.FAILED : State.WORKING, cause));
        }

        private synchronized Map<String, String> failures() {
            return details(answers, State.FAILED);
        }

        private synchronized Map<String, CompactionProgress> answersOf(Set<String> all) {
            answers.keySet().retainAll(all);
            return new TreeMap<>(answers);
        }

        private boolean finish(Set<String> all) {
            Map<String, CompactionProgress> now = answersOf(all);
            Map<String, String> failed = details(now, State.FAILED);
            Map<String, String> unfinished = details(now, State.WORKING);
            if (!unfinished.isEmpty() && System.nanoTime() - deadline < 0) {
                return false;
            }
            if (!unfinished.isEmpty()) {
                unfinished.putAll(failed);
                timedOut.set(this);
                result.completeExceptionally(new OutcomeUnknownException("Compaction is in progress. "
                        + list(unfinished) + " Repeat the request with index " + index + " to keep waiting."));
            } else if (!failed.isEmpty()) {
                Set<String> done = details(now, State.DONE).keySet();
                result.completeExceptionally(new CompactionFailedException(
                        "Compaction is incomplete, so removed data may remain on " + failed.keySet() + ". "
                                + list(failed) + (done.isEmpty() ? "" : " It has finished on " + done + ".")
                                + " Fix the cause, then compact again.",
                        failed));
            } else {
                result.complete(new CompactionReport(
                        index,
                        now.entrySet().stream()
                                .map(each -> new CompactionReport.DirectorySize(
                                        each.getKey(),
                                        each.getValue().getBytesBefore(),
                                        each.getValue().getBytesAfter()))
                                .toList(),
                        retained.get()));
            }
            return true;
        }
    }

    private static CompactionProgress progress(State state, String detail) {
        return CompactionProgress.newBuilder().setState(state).setDetail(detail).build();
    }

    private static Map<String, String> details(Map<String, CompactionProgress> answers, State state) {
        Map<String, String> details = new TreeMap<>();
        answers.forEach((member, answer) -> {
            if (answer.getState() == state) {
                details.put(member, answer.getDetail());
            }
        });
        return details;
    }

    private static String list(Map<String, String> details) {
        return details.entrySet().stream()
                .map(each -> each.getKey() + ": " + each.getValue()
                        + (each.getValue().endsWith(".") ? "" : "."))
                .collect(Collectors.joining(" "));
    }
}
