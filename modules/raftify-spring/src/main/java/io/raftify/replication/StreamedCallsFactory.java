package io.raftify.replication;

import io.raftify.replication.remote.StreamedCalls;
import io.raftify.replication.remote.TypedValues;
import org.jspecify.annotations.NullMarked;
import org.springframework.beans.factory.BeanFactory;

/** Connects the calls of the {@code Invoke} stream to the beans of an application. Internal to raftify. */
@NullMarked
public final class StreamedCallsFactory {

    private StreamedCallsFactory() {}

    /** Streamed calls convert JSON with the mapper of the given unary calls. */
    public static StreamedCalls create(BeanFactory context, JsonCalls unary) {
        ReplicationParts parts = context.getBean(ReplicatedBeans.class).parts();
        TypedValues typed = new TypedValues(
                parts.codecs,
                parts.state.format(),
                () -> parts.build().upcasters(),
                () -> parts.historySettings().discard());
        return new StreamedCalls(
                parts.catalog, parts.tasks, parts.paused, context, unary.methods(), unary.values(), typed);
    }
}
