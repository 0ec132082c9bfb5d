package io.raftify.member.calls;

import com.google.protobuf.ByteString;
import io.raftify.member.common.FailStop;
import io.raftify.member.consensus.Outcome;
import io.raftify.transport.MemberTransport;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Takes the entries that peers pass on to this member, because they believe that it leads. Thread-safe. */
@NullMarked
public final class ForwardedCalls {

    /** The most that an entry has beside its command. */
    static final int ENTRY_OVERHEAD = 512;

    /** For a call that names no timeout. */
    private static final Duration UNLIMITED = Duration.ofDays(365);

    private final int maxSize;
    private final FailStop failStop;
    private final Calls.Leader own;
    private final Refusals refusals;
    private final Function<Boolean, PendingGate> gates;

    /** @param gates gives the gate for entries with or without priority, which this member's own calls pass too */
    ForwardedCalls(
            int maxSize, FailStop failStop, Calls.Leader own, Refusals refusals, Function<Boolean, PendingGate> gates) {
        this.maxSize = maxSize;
        this.failStop = failStop;
        this.own = own;
        this.refusals = refusals;
        this.gates = gates;
    }

    public void receive(ByteString entry, MemberTransport.Responder responder) {
        int size = entry.size();
        PendingGate gate = gates.apply(Priority.isMarked(entry));
        Place place = new Place(gate, size);
        String refusal = failStop.refusal();
        if (refusal != null) {
            responder.answer(Outcome.of(Outcome.Kind.NOT_TAKEN, refusal).toBytes());
        } else if (size > maxSize + ENTRY_OVERHEAD) {
            String reason = "the command has " + size + " bytes, but at most " + maxSize + " are allowed";
            responder.answer(Outcome.of(Outcome.Kind.TOO_LARGE, reason).toBytes());
        } else if (!place.take()) {
            refusals.add(System.nanoTime());
            String reason = "too many proposals are in flight on the leader: " + gate;
            responder.answer(Outcome.of(Outcome.Kind.OVERLOADED, reason).toBytes());
        } else {
            Duration timeout = Objects.requireNonNullElse(responder.timeout(), UNLIMITED);
            ProposedEntry proposed = ProposedEntry.parse(entry.toByteArray());
            take(new Attempt(proposed, System.nanoTime() + timeout.toNanos(), place, false), responder);
        }
    }

    private void take(Attempt attempt, MemberTransport.Responder responder) {
        if (attempt.entry().hasPriority()) {
            own.take(attempt, outcome -> {
                attempt.place().release();
                responder.answer(outcome.toBytes());
            });
            return;
        }
        try {
            own.take(attempt, outcome -> responder.answer(outcome.toBytes()));
        } finally {
            // The queue shares the place for as long as this leader has the entry.
            attempt.place().release();
        }
    }
}
