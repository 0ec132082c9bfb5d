package io.raftify.replication.encoding.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.encoding.containers.ContainerKind;
import java.time.DayOfWeek;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.core.ResolvableType;

class FormerEnumKeysTests {

    @Test
    void nestedMapWithEnumKeysKeepsItsKindAndOrder() {
        Map<DayOfWeek, Integer> written = new LinkedHashMap<>();
        written.put(DayOfWeek.FRIDAY, 5);
        written.put(DayOfWeek.MONDAY, null);
        CborFormat format = new CborFormat();
        byte[] bytes = format.mapper().writeValueAsBytes(List.of(ContainerKind.LINKED_HASH_MAP.number(), written));

        Map<DayOfWeek, Integer> read = format.forFormerState()
                .reader(ResolvableType.forClassWithGenerics(Map.class, DayOfWeek.class, Integer.class))
                .readValue(bytes);

        assertThat(read).isInstanceOf(LinkedHashMap.class).containsExactlyEntriesOf(written);
    }
}
