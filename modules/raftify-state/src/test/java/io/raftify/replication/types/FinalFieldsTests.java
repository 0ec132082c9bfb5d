package io.raftify.replication.types;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Field;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Every JDK denies setting the fields of a record, with the exception that JEP 500 specifies for all final fields. */
@NullMarked
class FinalFieldsTests {

    private static final String FLAG = "--enable-final-field-mutation=ALL-UNNAMED";

    private record Denied(String value) {}

    private static final class Allowed {
        private final String value;

        Allowed(String value) {
            this.value = value;
        }
    }

    @Test
    void deniedFieldIsALinkageErrorThatNamesTheFlag() throws Exception {
        Allowed allowed = new Allowed("old");
        FinalFields.set(valueOf(Allowed.class), allowed, "new");
        assertThat(allowed.value).isEqualTo("new");

        assertThatThrownBy(() -> FinalFields.set(valueOf(Denied.class), new Denied("old"), "new"))
                .isInstanceOf(LinkageError.class)
                .hasMessageContainingAll("Denied.value", FLAG);
    }

    @Test
    void warnsOnlyIfTheJvmDenies() {
        assertThat(FinalFields.warning()).isNull();
        assertThat(FinalFields.warning(new Denied("old"))).contains(FLAG);
    }

    private static Field valueOf(Class<?> type) throws NoSuchFieldException {
        Field field = type.getDeclaredField("value");
        field.setAccessible(true);
        return field;
    }
}
