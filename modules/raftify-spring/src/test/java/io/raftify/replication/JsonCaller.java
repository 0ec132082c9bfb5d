package io.raftify.replication;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.springframework.beans.factory.BeanFactory;
import tools.jackson.databind.json.JsonMapper;

/** Calls the beans of a context by name and with JSON, as the service does for a request without options. */
@NullMarked
public final class JsonCaller {

    private final JsonCalls calls;

    public JsonCaller(BeanFactory context, JsonMapper json) {
        this.calls = new JsonCalls(context.getBean(ReplicatedBeans.class), context, json);
    }

    public String command(String name, String arguments, String key) throws Exception {
        return calls.call(false, name, arguments, key, false, null, Duration.ZERO, false);
    }

    public String query(String name, String arguments) throws Exception {
        return calls.call(true, name, arguments, "", false, null, Duration.ZERO, false);
    }
}
