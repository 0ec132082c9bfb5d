package io.raftify.replication.encoding.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.fuzz.CollidingNames;
import io.raftify.replication.encoding.containers.ContainerKind;
import java.lang.reflect.Type;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.core.ResolvableType;

/** Values of every type, in the form they have in snapshots, which takes nothing for something else. */
class StateValuesTests {

    private final CborFormat plain = new CborFormat();
    private final CborFormat state = plain.forState();
    private final CborFormat former = plain.forFormerState();
    private final CborFormat equality = plain.forEquality();

    @ParameterizedTest
    @MethodSource("io.raftify.replication.codec.CborCommandCodecTests#values")
    void aValueComesBackEqual(Type declared, Object value) throws Exception {
        ResolvableType type = ResolvableType.forType(declared);

        byte[] written = state.writer(type).writeValueAsBytes(value);
        Object back = state.reader(type).readValue(written);

        assertThat(Objects.deepEquals(back, value)).as("%s is %s", back, value).isTrue();
        assertThat(state.writer(type).writeValueAsBytes(back)).isEqualTo(written);
    }

    /** As snapshots of format 3 have it: {@code [61, {"b": 1, "a": null}]}. */
    @Test
    void aMapThatWasWrittenAsAnObjectIsReadAsWhatItWas() {
        ResolvableType type = ResolvableType.forClassWithGenerics(Map.class, String.class, Integer.class);

        Map<String, Integer> read = former.reader(type).readValue(HexFormat.of().parseHex("82183dbf6162016161f6ff"));

        assertThat(read).isInstanceOf(LinkedHashMap.class).containsEntry("b", 1).containsEntry("a", null);
        assertThat(read.keySet()).containsExactly("b", "a");
    }

    /** The directories of members that these names had stopped can be used again. */
    @Test
    void aMapOfNamesThatFallTogetherThatWasWrittenAsAnObjectIsRead() {
        ResolvableType type = ResolvableType.forClassWithGenerics(Map.class, String.class, Integer.class);
        Map<String, Integer> colliding = new HashMap<>();
        CollidingNames.of(CollidingNames.ENOUGH).forEach(name -> colliding.put(name, 1));
        byte[] written = plain.mapper().writeValueAsBytes(List.of(ContainerKind.HASH_MAP.number(), colliding));

        Map<String, Integer> read = former.reader(type).readValue(written);

        assertThat(read).isEqualTo(colliding);
    }

    @ParameterizedTest
    @MethodSource("io.raftify.replication.codec.CborCommandCodecTests#values")
    void anEqualValueIsHashedAlike(Type declared, Object value) throws Exception {
        ResolvableType type = ResolvableType.forType(declared);
        Object copy = plain.reader(type).readValue(plain.writer(type).writeValueAsBytes(value));

        assertThat(equality.writer(type).writeValueAsBytes(copy))
                .isEqualTo(equality.writer(type).writeValueAsBytes(value));
    }
}
