package io.raftify.member.calls;

import com.google.protobuf.ByteString;
import io.raftify.transport.MemberTransport;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;

/** Counts the calls of one kind that this member receives as the leader, and what becomes of them. Thread-safe, and never blocks. */
public final class Demand {

    /**
     * What has happened so far.
     *
     * @param served how many calls have had their result
     * @param waiting whether a call is open, or was deferred since the last count and will come again
     */
    public record Count(long served, boolean waiting) {}

    private final LongAdder begun = new LongAdder();
    private final LongAdder ended = new LongAdder();
    private final LongAdder served = new LongAdder();
    private final AtomicBoolean deferred = new AtomicBoolean();

    void begin() {
        begun.increment();
    }

    void served() {
        served.increment();
        ended.increment();
    }

    /** The caller will try again. */
    void deferred() {
        willComeAgain();
        ended.increment();
    }

    /** A call was deferred, whether or not it was counted. */
    void willComeAgain() {
        deferred.set(true);
    }

    /** The call has failed for good, which shows neither progress nor a stall. */
    void refused() {
        ended.increment();
    }

    /** Counts a peer's call, which ends when the result is given its answer. */
    public MemberTransport.Responder counting(MemberTransport.Responder responder) {
        begin();
        return new MemberTransport.Responder() {
            @Override
            public void answer(ByteString payload) {
                served();
                responder.answer(payload);
            }

            @Override
            public void refuse(String reason) {
                deferred();
                responder.refuse(reason);
            }
        };
    }

    /** To be called by one thread. */
    public Count count() {
        boolean open = ended.sum() < begun.sum();
        return new Count(served.sum(), deferred.getAndSet(false) || open);
    }
}
