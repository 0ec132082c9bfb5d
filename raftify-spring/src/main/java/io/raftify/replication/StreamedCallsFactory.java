package io.raftify.replication;

import io.raftify.replication.remote.JsonValues;
import io.raftify.replication.remote.StreamedCalls;
import io.raftify.replication.remote.TypedValues;
import org.jspecify.annotations.NullMarked;
import org.springframework.beans.factory.BeanFactory;
import tools.jackson.databind.json.JsonMapper;

/** Connects the calls of the {@code Invoke} stream to the beans of an application. Internal to raftify. */
@NullMarked
public final class StreamedCallsFactory {

    private StreamedCallsFactory() {}

    public static StreamedCalls create(BeanFactory context) {
        ReplicationParts parts = context.getBean(ReplicatedBeans.class).parts();
        JsonValues json =
                new JsonValues(context.getBeanProvider(JsonMapper.class).getIfAvailable(JsonMapper::new));
        TypedValues typed = new TypedValues(
                parts.codecs,
                parts.state.format(),
                () -> parts.build().upcasters(),
                () -> parts.historySettings().discard());
        return new StreamedCalls(parts.catalog, parts.tasks, context, json, typed);
    }
}
