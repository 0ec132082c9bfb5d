package io.raftify.replication.analysis;

import java.lang.reflect.Field;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Finds a command that emits values to a sink or publisher which outlives it. */
@NullMarked
record SinkRule(Reach reach, Findings findings) {

    private static final Pattern EMITS = Pattern.compile(String.join(
            "|",
            "reactor/core/publisher/(Sinks\\S+ (tryEmit|emit)|\\w+Sink (next|success))",
            "(reactor|org/reactivestreams|io/reactivex|java/util/concurrent)/\\S+ (onNext|onSuccess)\\(",
            "java/util/concurrent/(SubmissionPublisher (submit|offer)|\\w*TransferQueue (transfer|tryTransfer))",
            "java/(beans/PropertyChangeSupport fire|util/Observable notifyObservers)",
            "kotlinx/coroutines/(flow/Mutable\\w+ (emit|tryEmit|setValue|compareAndSet)|channels/\\w+ (send|trySend))",
            "io/smallrye/mutiny/\\S+ (emit|onNext)\\(",
            "com/(google/common/eventbus/\\w+ post|lmax/disruptor/\\S+ (publish|tryPublish))",
            "org/springframework/\\S+(Channel|Emitter|WebSocketSession) send"));

    static boolean emits(Call call) {
        return call.is(EMITS);
    }

    void check(Call call) {
        if (!emits(call) || call.arguments().isEmpty()) {
            return;
        }
        Ownership ownership = new Ownership(reach, call.arguments().get(0), reach::isLongLived);
        if (!ownership.roots().isEmpty()) {
            Field holder = ownership.roots().iterator().next();
            findings.add(Cause.SINK, call, WriteRule.nameOf(holder) + ", by " + call.name() + "()");
        } else if (ownership.isCaptured() || comesFromSetup(call)) {
            findings.add(Cause.SINK, call, call.describe());
        }
    }

    /** Whether a callback captured the sink in a method that no command runs, such as a constructor of a bean. */
    private boolean comesFromSetup(Call call) {
        return new Trace(reach, call.arguments().get(0))
                .origins(none -> false).stream()
                        .anyMatch(
                                origin -> reach.isOutside(origin.code().sites().get(0)));
    }
}
