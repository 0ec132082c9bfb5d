package io.raftify.benchmarks.rollback;

import io.raftify.annotation.ReplicatedState;
import io.raftify.node.StateSnapshot;
import io.raftify.replication.StreamedState;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;

/** Calls Jackson and logs, beside a large array and a large streamed state that only the filling uses. */
class UnusedStructures extends Shape implements StreamedState {

    private static final Logger log = LoggerFactory.getLogger(UnusedStructures.class);
    private static final JsonMapper JSON = new JsonMapper();

    record Note(int id, int other) {}

    @ReplicatedState
    @SuppressWarnings("UnusedVariable") // The measured commands must not use it.
    private long[] array = new long[0];

    @ReplicatedState
    private String latest = "";

    private byte[] streamed = new byte[0];

    @Override
    protected void add(int from, int to) {
        array = new long[to];
        streamed = new byte[to * Long.BYTES];
    }

    @Override
    protected void change(int id, int other) {
        latest = JSON.writeValueAsString(new Note(id, other));
        log.debug("The latest note is {}", latest);
    }

    @Override
    public StateSnapshot snapshot() {
        byte[] copy = streamed.clone();
        return out -> out.write(copy);
    }

    @Override
    public void restore(InputStream in) throws IOException {
        streamed = in.readAllBytes();
    }

    @Override
    public byte[] digest() {
        return ByteBuffer.allocate(Integer.BYTES)
                .putInt(Arrays.hashCode(streamed))
                .array();
    }
}
