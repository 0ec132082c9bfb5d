package io.raftify.replication.encoding.schema;

import io.raftify.replication.hash.Sha256;
import io.raftify.replication.types.TypeFold;
import io.raftify.replication.types.ValueType;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/** Hashes the structure of a type and of all that it leads to, in linear time for a whole model. Part of the stored format. */
final class TypeDigest {

    /** Types that still look alike at this distance are told apart by their names. */
    private static final int MAX_ROUNDS = 16;

    private final Function<ValueType, String> label;
    private final Function<ValueType, List<ValueType.Part>> parts;
    private final TypeFold<Map<ValueType, String>> digests;

    /** Takes what describes one type without its parts, and those parts in an order that every member finds. */
    TypeDigest(Function<ValueType, String> label, Function<ValueType, List<ValueType.Part>> parts) {
        this.label = label;
        this.parts = parts;
        this.digests = TypeFold.of(
                type -> parts.apply(type).stream().map(ValueType.Part::type).toList(), this::digest);
    }

    String of(ValueType type) {
        return Objects.requireNonNull(digests.apply(type).get(type));
    }

    /** A cycle has no first type. So each gets a hash of its surroundings, until these tell no more types apart. */
    private Map<ValueType, String> digest(TypeFold.Group<Map<ValueType, String>> group) {
        Map<ValueType, String> hashes = new HashMap<>();
        group.types().forEach(type -> hashes.put(type, label.apply(type)));
        int distinct = 0;
        for (int round = 0; distinct < Set.copyOf(hashes.values()).size(); round++) {
            if (round == MAX_ROUNDS) {
                hashes.replaceAll((type, hash) -> hash + type);
            }
            distinct = Set.copyOf(hashes.values()).size();
            Map<ValueType, String> before = new HashMap<>(hashes);
            hashes.replaceAll((type, hash) -> hash(hash
                    + parts.apply(type).stream()
                            .map(part -> part.name() + ":"
                                    + (before.containsKey(part.type()) ? before.get(part.type()) : of(part.type())))
                            .toList()));
        }
        String whole = hash(new TreeSet<>(hashes.values()).toString());
        hashes.replaceAll((type, hash) -> hash(whole + hash));
        return hashes;
    }

    private static String hash(String text) {
        return HexFormat.of().formatHex(Sha256.begin().digest(text.getBytes(StandardCharsets.UTF_8)), 0, Long.BYTES);
    }
}
