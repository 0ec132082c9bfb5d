package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.RaftNode;
import io.raftify.replication.StoredIndex;
import io.raftify.replication.StoredMap;
import io.raftify.replication.UnsupportedCommandException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Real members whose records come to reject stored entries. */
@NullMarked
@Tag("slow")
class RejectedEntriesTests {

    private static final int ENTRIES = 100;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class App {

        @Bean
        static BeanDefinitionRegistryPostProcessor version(Environment environment) {
            return registry -> registry.registerBeanDefinition(
                    "prices", new RootBeanDefinition(environment.getRequiredProperty("prices")));
        }
    }

    record Id(int number) {}

    record Price(int cents) {}

    record StrictId(int number) {
        StrictId {
            if (number % 50 == 13) {
                throw new IllegalArgumentException("unlucky");
            }
        }
    }

    record StrictPrice(int cents) {
        StrictPrice {
            if (cents < 8) {
                throw new IllegalArgumentException("too cheap");
            }
        }
    }

    record RoundedPrice(int cents) {
        RoundedPrice {
            cents = new StrictPrice(cents).cents() / 2 * 2;
        }
    }

    record WidePrice(long cents) {
        WidePrice {
            var unused = new StrictPrice((int) cents);
        }
    }

    record Cents(int cents) {}

    /** Entry n has the price n. */
    abstract static class Prices<K, V> {

        abstract StoredMap<K, V> map();

        abstract K key(int number);

        abstract V value(int cents);

        @ReplicatedCommand("prices.fill")
        public void fill() {
            IntStream.range(0, ENTRIES).forEach(number -> map().put(key(number), value(number)));
        }

        @ReplicatedCommand("prices.take")
        public String take(int number) {
            // Without the name of the class, which differs between versions.
            return String.valueOf(map().remove(key(number))).replaceAll(".*Price", "");
        }

        @ReplicatedQuery
        public String get(int number) {
            return String.valueOf(map().get(key(number)));
        }

        @ReplicatedQuery
        public int size() {
            return map().size();
        }

        @ReplicatedQuery
        public List<String> rejected() {
            return map().rejectedEntries()
                    .map(entry -> (entry.key() != null) + entry.keyJson() + entry.valueJson())
                    .toList();
        }
    }

    static class Lax extends Prices<Id, Price> {

        @ReplicatedState
        private final StoredMap<Id, Price> map = StoredMap.create();

        @Override
        StoredMap<Id, Price> map() {
            return map;
        }

        @Override
        Id key(int number) {
            return new Id(number);
        }

        @Override
        Price value(int cents) {
            return new Price(cents);
        }
    }

    static class Strict extends Prices<StrictId, StrictPrice> {

        @ReplicatedState
        private final StoredMap<StrictId, StrictPrice> map = StoredMap.create();

        private final StoredIndex<Cents, StrictId, StrictPrice> byCents = map.index(Cents.class);

        @Override
        StoredMap<StrictId, StrictPrice> map() {
            return map;
        }

        @Override
        StrictId key(int number) {
            return new StrictId(number);
        }

        @Override
        StrictPrice value(int cents) {
            return new StrictPrice(cents);
        }

        /** Gets rid of each rejected entry in another way, and returns what the calls returned. */
        @ReplicatedCommand(value = "prices.clean", atomic = true)
        public String clean(boolean fail) {
            List<@Nullable Object> results = new ArrayList<>();
            results.add(map.put(key(0), value(80)));
            results.add(map.remove(key(1)));
            results.add(map.keySet().remove(key(2)));
            results.add(map.tailMap(key(3), true).navigableKeySet().pollFirst());
            map.subMap(key(4), key(6)).clear();
            results.add(map.headMap(key(7)).keySet().removeIf(id -> id.number() == 6));
            map.subMap(key(12), false, key(14), false).clear();
            map.rejectedEntries().forEach(entry -> results.add(map.removeRejected(entry.id())));
            if (fail) {
                throw new IllegalArgumentException("rolled back");
            }
            return results.toString();
        }

        @ReplicatedQuery
        public List<String> cheapest() {
            return byCents.from(new Cents(0)).limit(1).map(Object::toString).toList();
        }

        @ReplicatedQuery
        public long countKeys() {
            return map.keySet().stream().count();
        }
    }

    static class Rounding extends Prices<Id, RoundedPrice> {

        @ReplicatedState
        private final StoredMap<Id, RoundedPrice> map = StoredMap.create();

        @Override
        StoredMap<Id, RoundedPrice> map() {
            return map;
        }

        @Override
        Id key(int number) {
            return new Id(number);
        }

        @Override
        RoundedPrice value(int cents) {
            return new RoundedPrice(cents);
        }
    }

    static class Widened extends Prices<Id, WidePrice> {

        @ReplicatedState
        private final StoredMap<Id, WidePrice> map = StoredMap.create();

        @Override
        StoredMap<Id, WidePrice> map() {
            return map;
        }

        @Override
        Id key(int number) {
            return new Id(number);
        }

        @Override
        WidePrice value(int cents) {
            return new WidePrice(cents);
        }
    }

    private final Path directory;

    RejectedEntriesTests(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void entriesStayUntilACommandRemovesThem() {
        try (Members members = new Members(1, directory, App.class)) {
            deploy(members, "n1", Lax.class).fill();
            deploy(members, "n1", Strict.class).take(99);
            Strict prices = deploy(members, "n1", Strict.class);

            assertThat(warnings(members, "n1")).contains("rejects 10 of the entries of the StoredMap 'prices.map'");
            assertThat(prices.rejected())
                    .hasSize(10)
                    .contains("true{\"number\":3}{\"cents\":3}", "false{\"number\":13}{\"cents\":13}");
            assertThatThrownBy(() -> prices.get(3))
                    .hasMessageContainingAll("StrictId[number=3]", "'prices.map'", "rejectedEntries()");
            assertThatThrownBy(prices::countKeys).hasMessageContainingAll("{\"number\":13}", "'prices.map'");
            assertThatThrownBy(() -> prices.clean(true)).hasMessage("rolled back");
            assertThat(warnings(members, "n1")).contains("rejects 10 of");

            assertThat(prices.clean(false)).isEqualTo("[null, null, true, StrictId[number=3], true, true, true]");

            assertThat(prices.rejected()).isEmpty();
            assertThat(prices.countKeys()).isEqualTo(ENTRIES - 10);
            assertThat(prices.get(0)).isEqualTo("StrictPrice[cents=80]");
            assertThat(prices.cheapest()).containsExactly("StrictId[number=8]=StrictPrice[cents=8]");
            assertThat(warnings(members, "n1")).doesNotContain("rejects");
        }
    }

    @Test
    void conversionCarriesThemAlongUnlessATypeChanges() {
        try (Members members = new Members(1, directory, App.class)) {
            deploy(members, "n1", Lax.class).fill();
            assertThatThrownBy(() -> deploy(members, "n1", Widened.class)).hasStackTraceContaining("changes no type");

            assertThatThrownBy(() -> deploy(members, "n1", Rounding.class))
                    .hasStackTraceContaining("RoundedPrice.cents");
            assertThat(deploy(members, "n1", Rounding.class, "raftify.state.discard=RoundedPrice.cents")
                            .take(99))
                    .isEqualTo("[cents=98]");

            Lax relaxed = deploy(members, "n1", Lax.class);
            assertThat(List.of(relaxed.get(3), relaxed.get(9))).containsExactly("Price[cents=3]", "Price[cents=8]");
            assertThat(warnings(members, "n1")).doesNotContain("rejects");
        }
    }

    @Test
    void versionsDoNotDivergeDuringADeployment() {
        try (Members members = new Members(3, directory, App.class)) {
            List.of("n1", "n2", "n3").forEach(id -> members.with(id, List.of("prices=" + Lax.class.getName())));
            Lax old = members.start().bean("n1", Lax.class);
            old.fill();
            old.take(99);
            assertThat(members.bean("n3", Lax.class).size()).isEqualTo(ENTRIES - 1);

            Strict upgraded = deploy(members, "n3", Strict.class);
            old.take(98);
            assertThat(upgraded.size()).isEqualTo(ENTRIES - 2);

            assertThat(old.take(3)).isEqualTo("[cents=3]");
            assertThat(upgraded.size()).isEqualTo(ENTRIES - 3);
            assertThat(deploy(members, "n3", Lax.class).size()).isEqualTo(ENTRIES - 3);

            members.ids().forEach(id -> deploy(members, id, Strict.class).size());
            await().atMost(Duration.ofSeconds(60))
                    .ignoreException(UnsupportedCommandException.class)
                    .until(() -> members.bean("n1", Strict.class).take(4).equals("null"));
            for (String id : members.ids()) {
                assertThat(members.bean(id, Strict.class).rejected()).hasSize(8);
            }

            members.stop("n3");
            members.bean("n1", Strict.class).take(5);
            assertThat(deploy(members, "n3", Lax.class).size()).isEqualTo(ENTRIES - 5);
        }
    }

    private static String warnings(Members members, String id) {
        return members.bean(id, RaftNode.class).warnings().toString();
    }

    private static <T> T deploy(Members members, String id, Class<T> version, String... properties) {
        members.stop(id);
        members.with(
                id,
                Stream.concat(Stream.of("prices=" + version.getName()), Stream.of(properties))
                        .toList());
        return members.start(id).getBean(version);
    }
}
