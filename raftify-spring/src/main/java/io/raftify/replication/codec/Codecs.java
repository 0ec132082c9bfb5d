package io.raftify.replication.codec;

import io.raftify.replication.CommandCodec;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.encoding.Waiver;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The codec that writes, and all that can be read. */
public final class Codecs {

    private final CommandCodec primary;
    private final Map<String, CommandCodec> byId = new LinkedHashMap<>();

    private final Waiver waiver = new Waiver();

    /** @param primary writes; @param others read what they wrote before */
    public Codecs(CommandCodec primary, List<CommandCodec> others) {
        this.primary = primary;
        byId.put(primary.id(), primary);
        for (CommandCodec other : others) {
            CommandCodec known = byId.putIfAbsent(other.id(), other);
            if (known != null && known != other) {
                throw new IllegalArgumentException("Two command codecs have the id '" + other.id() + "': "
                        + known.getClass().getName() + " and "
                        + other.getClass().getName());
            }
        }
    }

    /**
     * Serializes arguments and deserializes them again. Once in the log, arguments that cannot be read would stop every member.
     *
     * @throws IllegalArgumentException if an argument would not arrive as it is
     */
    public static byte[] encodeExactly(CommandCodec codec, ReplicatedMethod method, @Nullable Object[] arguments) {
        byte[] payload = codec.encodeCall(method, arguments);
        @Nullable Object[] decoded = codec.decodeCall(method, payload);
        if (codec instanceof CborCommandCodec) {
            CborCommandCodec.requireSameArguments(method, arguments, decoded);
        }
        return payload;
    }

    /** For entries whose proposer did not ask for exact values. */
    public Waiver waiver() {
        return waiver;
    }

    public CommandCodec primary() {
        return primary;
    }

    /** Of all that can be read. */
    public Set<String> ids() {
        return byId.keySet();
    }

    public @Nullable CommandCodec find(String id) {
        return byId.get(id);
    }
}
