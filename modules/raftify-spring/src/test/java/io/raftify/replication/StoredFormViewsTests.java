package io.raftify.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The stored form of a converted value follows that value, because it holds a view. */
@NullMarked
@Tag("extended")
class StoredFormViewsTests {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Fixed | new Fixed(cart.view()) | form.prices
            Open | new Open().with(cart.view()) | form.prices
            SortedMap<String, Price> | Collections.unmodifiableSortedMap(cart.prices) | form
            Map<String, Price> | cart.view() | form
            Fixed[] | new Fixed[] {new Fixed(cart.view())} | form[0].prices
            List<Open> | List.of(new Open().with(cart.view())) | form.getFirst().prices
            """)
    void changeOfTheValueIsUndone(String form, String toStored, String prices, @TempDir Path directory)
            throws IOException {
        new CompiledApp(directory, """
                public static final class Price {
                    long cents = 1;
                    @Override public String toString() { return "" + cents; }
                }
                public static final class Cart {
                    private final TreeMap<String, Price> prices = new TreeMap<>();
                    Map<String, Price> view() { return Collections.unmodifiableMap(prices); }
                }
                public static final class Fixed {
                    final Map<String, Price> prices;
                    public Fixed(Map<String, Price> prices) { this.prices = prices; }
                }
                public static final class Open {
                    Map<String, Price> prices;
                    Open with(Map<String, Price> next) { prices = next; return this; }
                }
                public static class Carts implements ValueConverter<Cart, %1$s> {
                    public %1$s toStored(Cart cart) { return %2$s; }
                    public Cart fromStored(%1$s form) { Cart cart = new Cart(); cart.prices.putAll(%3$s); return cart; }
                }
                public static class Shop {
                    @ReplicatedState Cart cart = new Cart();
                    @ReplicatedCommand("add") public void add(String item, boolean fails) {
                        cart.prices.values().forEach(price -> price.cents++);
                        cart.prices.put(item, new Price());
                        if (fails) throw new IllegalStateException();
                    }
                    @ReplicatedQuery public String show() { return cart.prices.toString(); }
                }
                """.formatted(form, toStored, prices), "Carts").run("Shop", shop -> {
            shop.call("add", "tea", false);

            assertThatIllegalStateException().isThrownBy(() -> shop.call("add", "jam", true));
            assertThat(shop.call("show")).isEqualTo("{tea=1}");

            shop.call("add", "bun", false);
            assertThat(shop.call("show")).isEqualTo("{bun=1, tea=2}");
        });
    }
}
