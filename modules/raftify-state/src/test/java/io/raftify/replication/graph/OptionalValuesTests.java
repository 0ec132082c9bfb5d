package io.raftify.replication.graph;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.encoding.format.CborFormat;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.springframework.core.ResolvableType;

class OptionalValuesTests {

    record Values(OptionalInt count, OptionalLong total, OptionalDouble rate, List<Optional<String>> names) {}

    @Test
    void emptyAndNullStayDistinct() {
        Shapes shapes = new Shapes(new CborFormat());
        Shape shape = shapes.of(ResolvableType.forClass(Values.class));
        for (OptionalInt count : Arrays.asList(OptionalInt.empty(), null, OptionalInt.of(1))) {
            Values values = new Values(
                    count,
                    OptionalLong.empty(),
                    OptionalDouble.empty(),
                    Arrays.asList(Optional.empty(), null, Optional.empty(), Optional.of("a")));

            assertThat(GraphCopy.of(shapes, shape, values)).isEqualTo(values);
        }
    }
}
