package io.raftify.replication.encoding.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.hash.TreeHash;
import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.ObjectMapper;

/** The bytes are those of preview 7 with Jackson 3.1.7, whose exponent overflows for the lowest scale. */
@NullMarked
class StoredDecimalsTests {

    private static final ObjectMapper CBOR = new CborFormat().mapper();

    @ParameterizedTest
    @CsvSource({
        "1, c4823a7fffffff01",
        "2147483648, c4823a7fffffff1b0000000080000000",
        "-2147483649, c4823a7fffffff3b0000000080000000",
        "-5497558138880, c4823a7fffffff3b000004ffffffffff",
        "-1180591620717411303424, c4823a7fffffffc3493fffffffffffffffff"
    })
    void decimalWithTheLowestScaleKeepsItsBytesAndItsHash(BigInteger digits, String stored) {
        BigDecimal number = new BigDecimal(digits, Integer.MIN_VALUE);
        byte[] bytes = HexFormat.of().parseHex(stored);
        byte[] withNeighbor = HexFormat.of().parseHex("82" + stored + "c4820007");

        assertThat(CBOR.writeValueAsBytes(number)).isEqualTo(bytes);
        assertThat(CBOR.readValue(bytes, BigDecimal.class)).isEqualTo(number);
        assertThat(CBOR.readValue(byteByByte(withNeighbor), BigDecimal[].class))
                .containsExactly(number, BigDecimal.valueOf(7));
        assertThat(TreeHash.of(bytes)).isEqualTo(TreeHash.ofText(number.toString()));
    }

    @Test
    void decimalWithTheLowestScaleIsNoLevelOfNesting() {
        int deepest = CBOR.tokenStreamFactory().streamWriteConstraints().getMaxNestingDepth();
        Object value = new BigDecimal(BigInteger.ONE, Integer.MIN_VALUE);
        for (int level = 0; level < deepest; level++) {
            value = List.of(value);
        }

        assertThat(CBOR.writeValueAsBytes(value))
                .asHexString()
                .isEqualToIgnoringCase("81".repeat(deepest) + "c4823a7fffffff01");
    }

    private static InputStream byteByByte(byte[] bytes) {
        return new FilterInputStream(new ByteArrayInputStream(bytes)) {
            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                return super.read(target, offset, Math.min(length, 1));
            }
        };
    }
}
