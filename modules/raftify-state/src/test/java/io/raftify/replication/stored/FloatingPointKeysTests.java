package io.raftify.replication.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.core.ResolvableType.forClass;

import io.raftify.replication.encoding.format.CborFormat;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Members compare the digests of a map only if their Java versions print its floating-point keys alike. */
@NullMarked
class FloatingPointKeysTests {

    record Curve(Map<Double, String> points) {}

    record Chart(List<Curve> curves) {}

    record Prices(Map<String, Double> byName, double total) {}

    @Test
    void theLayoutSaysThatKeysHaveTheShortestDigits() {
        byte[] row = CanonicalForm.writer(new CborFormat(), forClass(Curve.class))
                .writeValueAsBytes(new Curve(Map.of(Double.parseDouble("2e23"), "")));

        assertThat(new String(row, StandardCharsets.ISO_8859_1)).contains("2.0E23");
        assertThat(CanonicalForm.variant(forClass(Chart.class))).isEqualTo(" with shortest digits");
        assertThat(CanonicalForm.hasFloatingPointKeys(forClass(Chart.class))).isTrue();
        assertThat(CanonicalForm.hasFloatingPointKeys(forClass(Prices.class))).isFalse();
    }
}
