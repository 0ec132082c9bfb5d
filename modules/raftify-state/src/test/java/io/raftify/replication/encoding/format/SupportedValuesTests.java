package io.raftify.replication.encoding.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.encoding.SupportedValues;
import io.raftify.replication.encoding.SupportedValues.Supported;
import io.raftify.replication.types.ValueType;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.springframework.util.ClassUtils;

/** Ties the values of the generated tests to the library's own lists of types. */
@NullMarked
class SupportedValuesTests {

    @Test
    void everySupportedTypeHasValues() {
        List<Class<?>> covered =
                SupportedValues.all().stream().<Class<?>>map(Supported::raw).toList();

        assertThat(covered)
                .doesNotHaveDuplicates()
                .containsAll(ValueType.SCALARS)
                .containsAll(EncodableTypes.CONTAINERS);
    }

    @Test
    void everyTypeIsSupportedAndItsValuesAreDistinct() {
        CborFormat format = new CborFormat();
        for (Supported each : SupportedValues.all()) {
            assertThat(format.problemWith(each.type())).as("%s", each).isEmpty();
            assertThat(each.values())
                    .as("%s", each)
                    .hasSizeGreaterThan(1)
                    .doesNotHaveDuplicates()
                    .allMatch(value -> ClassUtils.isAssignableValue(each.raw(), value));
        }
    }

    @Test
    void sameTellsApartWhatAnApplicationCanObserve() {
        assertThat(SupportedValues.same(new double[] {Double.NaN}, new double[] {Double.NaN}))
                .isTrue();
        assertThat(SupportedValues.same(new double[] {0.0}, new double[] {-0.0}))
                .isFalse();
        assertThat(SupportedValues.same(URI.create("http://A"), URI.create("http://a")))
                .isFalse();
        assertThat(SupportedValues.same(Optional.empty(), null)).isFalse();
        assertThat(SupportedValues.same(List.of(7), List.of(7L))).isFalse();
    }
}
