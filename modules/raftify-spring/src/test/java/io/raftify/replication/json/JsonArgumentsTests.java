package io.raftify.replication.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.raftify.replication.UnsupportedArgumentException;
import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import tools.jackson.databind.json.JsonMapper;

@ExtendWith(OutputCaptureExtension.class)
class JsonArgumentsTests {

    private static final JsonMapper JSON = new JsonMapper();

    private final JsonArguments reader = new JsonArguments(JSON);

    record Line(String sku, Integer quantity, BigDecimal price) {}

    record Amount(long cents) {}

    @JsonIgnoreProperties(ignoreUnknown = true)
    record Open(String name) {}

    interface Shop {
        void add(String sku, int quantity);

        void order(List<Line> lines);

        void count(long[] counts);

        void open(Open value);

        void move(Amount amount);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        add   | ["pen",1.5]                        | 'quantity'
        add   | ["pen","1.5"]                      | 'quantity'
        add   | ["pen",3e9]                        | 'quantity'
        add   | ["pen",1e999999999]                | 'quantity'
        count | [[1.0,2.5]]                        | 2.5
        count | [[9007199254740993.0]]             | 'counts'
        order | [[{"quantity":0.5}]]               | 0.5
        order | [[{"sku":"a"},{"suk":"b"}]]        | 'suk'. Did you mean 'sku'?
        order | [[{"sku":"a","quantiy":1}]]        | Did you mean 'quantity'?
        order | [[{"qty":1}]]                      | Did you mean 'quantity'?
        order | [[{},{"quantity":1.5}]]            | at [1].quantity
        move  | [{"cnets":5}]                      | cents
        order | [[{"SKU":"a"}]]                    | Did you mean 'sku'?
        """)
    void argumentThatWouldBeAlteredIsRejected(String method, String arguments, String message) {
        assertThatThrownBy(() -> read(method, arguments))
                .isInstanceOf(UnsupportedArgumentException.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("DeserializationFeature");
    }

    @Test
    void wholeNumberWithADecimalPointIsAccepted() {
        assertThat(read("add", "[\"1.0\", -2e1]")).containsExactly("1.0", -20);
        assertThat(read("order", "[[{\"sku\":\"a\", \"quantity\" : 2.0, \"price\":3.00}]]"))
                .containsExactly(List.of(new Line("a", 2, new BigDecimal("3.00"))));
    }

    @Test
    void additionalFieldIsAcceptedAndReportedOnce(CapturedOutput output) {
        for (int call = 0; call < 2; call++) {
            assertThat(read("order", "[[{\"sku\":\"a\",\"skus\":1,\"color\":2}]]"))
                    .containsExactly(List.of(new Line("a", null, null)));
        }
        assertThat(output).containsOnlyOnce("[\"skus\",\"color\"]");
    }

    @Test
    void typeMayIgnoreUnknownFields() {
        assertThat(read("open", "[{\"nme\":\"a\"}]")).containsExactly(new Open(null));
    }

    private Object[] read(String name, String arguments) {
        Method method = Stream.of(Shop.class.getMethods())
                .filter(each -> each.getName().equals(name))
                .findFirst()
                .orElseThrow();
        return reader.read(method, Shop.class, arguments);
    }
}
