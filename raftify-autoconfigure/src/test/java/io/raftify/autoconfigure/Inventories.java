package io.raftify.autoconfigure;

import io.raftify.annotation.ReadConsistency;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.StoredMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Versions of one application, as a developer might edit it. */
final class Inventories {

    private Inventories() {}

    abstract static class Inventory {

        abstract Map<String, Integer> stock();

        int accepted(int quantity) {
            return quantity;
        }

        @ReplicatedCommand("inventory.add")
        public int add(String sku, int quantity) {
            return stock().merge(sku, accepted(quantity), Integer::sum);
        }

        @ReplicatedCommand("inventory.set")
        public void set(String sku, int quantity) {
            stock().put(sku, accepted(quantity));
        }

        @ReplicatedCommand("inventory.stamp")
        public long stamp() {
            return System.nanoTime();
        }

        @ReplicatedQuery
        public int available(String sku) {
            return stock().getOrDefault(sku, 0);
        }

        @ReplicatedQuery(ReadConsistency.LOCAL)
        public int availableLocally(String sku) {
            return stock().getOrDefault(sku, 0);
        }
    }

    static class Original extends Inventory {
        @ReplicatedState
        private final Map<String, Integer> stock = new HashMap<>();

        @Override
        Map<String, Integer> stock() {
            return stock;
        }
    }

    static class Shelf {
        final List<String> items = new ArrayList<>();
    }

    static class WithEmptyShelves extends Original {
        @ReplicatedState
        Shelf[] shelves = {new Shelf(), new Shelf()};
    }

    static class Stored extends Inventory {

        @ReplicatedState
        private final StoredMap<String, Integer> stock = StoredMap.create();

        @Override
        Map<String, Integer> stock() {
            return stock;
        }
    }

    static class StoredAndCapping extends Stored {

        @Override
        int accepted(int quantity) {
            return Math.min(quantity, 100);
        }
    }

    static class Validating extends Original {
        @Override
        int accepted(int quantity) {
            if (quantity > 100) {
                throw new IllegalArgumentException("too many");
            }
            return quantity;
        }
    }

    static class Capping extends Original {
        @Override
        int accepted(int quantity) {
            return Math.min(quantity, 100);
        }
    }

    static class CappingWithNewCommand extends Capping {
        @ReplicatedCommand("inventory.clear")
        public void clear() {
            stock().clear();
        }
    }

    static class Configurable extends Original {
        @Value("${limit}")
        private int limit;

        @Override
        int accepted(int quantity) {
            return Math.min(quantity, limit);
        }
    }

    static class Renamed extends Inventory {
        @ReplicatedState
        private final Map<String, Integer> items = new HashMap<>();

        @Override
        Map<String, Integer> stock() {
            return items;
        }
    }

    /** Behaves as the original does, with a declared rename, another container and a new field. */
    static class Refactored extends Inventory {
        @ReplicatedState(formerly = "stock")
        private final Map<String, Integer> items = new ConcurrentHashMap<>();

        @ReplicatedState
        int shelves = 12;

        @Override
        Map<String, Integer> stock() {
            return items;
        }
    }

    static class Sorted extends Inventory {
        @ReplicatedState
        private final Map<String, Integer> stock = new TreeMap<>();

        @Override
        Map<String, Integer> stock() {
            return stock;
        }
    }

    static class SortedAndCapping extends Sorted {
        @Override
        int accepted(int quantity) {
            return Math.min(quantity, 100);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({AopAutoConfiguration.class, RaftifyAutoConfiguration.class})
    static class App {

        @Bean
        Inventory inventory(@Value("${inventory}") Class<? extends Inventory> version) {
            return BeanUtils.instantiateClass(version);
        }
    }

    /** Sets the version and the properties for the member's next start. */
    static void deploy(Members members, String id, Class<? extends Inventory> version, String... properties) {
        members.with(
                id,
                Stream.concat(Stream.of("inventory=" + version.getName()), Stream.of(properties))
                        .toList());
    }
}
