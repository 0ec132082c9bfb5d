package io.raftify.replication.encoding.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.encoding.format.UnknownFields;
import io.raftify.replication.types.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.core.ResolvableType;

@NullMarked
class DefaultsTests {

    static class Entity {
        long version = 1;
    }

    static class Visit extends Entity {
        boolean active = true;
        int views = 0;
        int doses;
        int seat;

        @Nullable String note;

        List<String> tags = new ArrayList<>();
        List<String> history = new ArrayList<>();

        Visit() {
            history.add("created");
            reset();
        }

        Visit(int seat) {
            this.seat = seat;
        }

        private void reset() {
            doses = 1;
        }
    }

    record Day(List<Visit> visits, int number) {}

    private final Set<String> replaced = Defaults.replacedValues(List.of(ValueType.of(Day.class)));

    @Test
    void anEmptyValueIsDataIfTheConstructorWithoutParametersSetsAnother() {
        assertThat(replaced)
                .filteredOn(name -> !name.contains("="))
                .containsExactly("Visit.active", "Visit.doses", "Visit.history", "Visit.version");
        assertThat(replaced).contains("Visit.tags=null").doesNotContain("Visit.tags=empty", "Visit.note=null");
    }

    static class Earlier {
        record Visit(int seat) {}
    }

    /** A stored map converts its rows with a collector of its own, and reports the result at each start. */
    @Test
    void aConvertedRowReportsItsEmptyValues() {
        CborFormat format = new CborFormat().forState();
        byte[] row = format.writeTree(format.mapper()
                .createObjectNode()
                .put("seat", 1)
                .put("active", false)
                .put("views", 0)
                .putNull("note")
                .putNull("tags"));
        Map<String, Boolean> skipped;
        try (UnknownFields unknown = UnknownFields.collect()) {
            new Conversions(format)
                    .to(ResolvableType.forClass(Earlier.Visit.class))
                    .read(row);
            skipped = unknown.skipped();
        }

        try (UnknownFields unknown = UnknownFields.collect()) {
            UnknownFields.report(skipped);

            assertThat(unknown.lost(name -> false, replaced::contains)).containsExactly("Visit.active", "Visit.tags");
            assertThat(unknown.lost(name -> true)).containsExactly("Visit.active", "Visit.views");
        }
    }
}
