package io.raftify.autoconfigure;

import io.raftify.annotation.Formerly;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.StoredMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Versions of an application with one map. */
final class Banks {

    private Banks() {}

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class App {

        @Bean
        static BeanDefinitionRegistryPostProcessor version(Environment environment) {
            return registry -> registry.registerBeanDefinition(
                    "bank", new RootBeanDefinition(environment.getRequiredProperty("bank")));
        }
    }

    abstract static class Bank<K, V> {

        @ReplicatedState
        private int opened;

        abstract Map<K, V> accounts();

        abstract Map.Entry<K, V> account(int id);

        @ReplicatedCommand("bank.open")
        public void open(int count) {
            for (int i = 0; i < count; i++) {
                Map.Entry<K, V> account = account(++opened);
                accounts().put(account.getKey(), account.getValue());
            }
        }

        /** The number of accounts; -1 unless the map holds exactly those that were opened. */
        @ReplicatedQuery
        public int audit() {
            boolean whole = accounts().size() == opened
                    && IntStream.rangeClosed(1, opened)
                            .allMatch(id -> accounts().entrySet().contains(account(id)));
            return whole ? opened : -1;
        }
    }

    enum Region {
        WEST
    }

    enum Area {
        EAST,
        @Formerly("WEST")
        PACIFIC
    }

    record Id(Region region, int number) {}

    record WideId(long number, Area region) {}

    record ShortId(Region region) {}

    record Account(int cents) {}

    record WideAccount(
            @Nullable String owner, @Formerly("cents") long balance) {}

    record RenamedAccount(int balance) {}

    record TaggedAccount(int cents, Set<String> tags) {
        TaggedAccount {
            tags = tags == null ? Set.of() : Set.copyOf(tags);
        }
    }

    /** Accounts from the 101st on have tags. */
    abstract static class Tagging extends Bank<Id, TaggedAccount> {
        @Override
        Map.Entry<Id, TaggedAccount> account(int id) {
            return Map.entry(new Id(Region.WEST, id), new TaggedAccount(id, id > 100 ? Set.of("a", "b") : Set.of()));
        }
    }

    static class Tagged extends Tagging {
        @ReplicatedState
        private final Map<Id, TaggedAccount> accounts = StoredMap.create();

        @Override
        Map<Id, TaggedAccount> accounts() {
            return accounts;
        }
    }

    static class TaggedInHeap extends Tagging {
        @ReplicatedState
        private final Map<Id, TaggedAccount> accounts = new HashMap<>();

        @Override
        Map<Id, TaggedAccount> accounts() {
            return accounts;
        }
    }

    static class InHeap extends Bank<Id, Account> {

        @ReplicatedState
        private final Map<Id, Account> accounts = new HashMap<>();

        @Override
        Map<Id, Account> accounts() {
            return accounts;
        }

        @Override
        Map.Entry<Id, Account> account(int id) {
            return Map.entry(new Id(Region.WEST, id), new Account(id));
        }
    }

    static class Stored extends Bank<Id, Account> {

        @ReplicatedState
        private final Map<Id, Account> accounts = StoredMap.create();

        @Override
        Map<Id, Account> accounts() {
            return accounts;
        }

        @Override
        Map.Entry<Id, Account> account(int id) {
            return Map.entry(new Id(Region.WEST, id), new Account(id));
        }
    }

    static class Widened extends Bank<WideId, WideAccount> {

        @ReplicatedState(formerly = "accounts")
        private final Map<WideId, WideAccount> ledger = StoredMap.create();

        @Override
        Map<WideId, WideAccount> accounts() {
            return ledger;
        }

        @Override
        Map.Entry<WideId, WideAccount> account(int id) {
            return Map.entry(new WideId(id, Area.PACIFIC), new WideAccount(null, id));
        }
    }

    static class ValueRenamed extends Bank<Id, RenamedAccount> {

        @ReplicatedState
        private final Map<Id, RenamedAccount> accounts = StoredMap.create();

        @Override
        Map<Id, RenamedAccount> accounts() {
            return accounts;
        }

        @Override
        Map.Entry<Id, RenamedAccount> account(int id) {
            return Map.entry(new Id(Region.WEST, id), new RenamedAccount(id));
        }
    }

    static class FieldRenamed extends Bank<Id, Account> {

        @ReplicatedState
        private final Map<Id, Account> ledger = StoredMap.create();

        @Override
        Map<Id, Account> accounts() {
            return ledger;
        }

        @Override
        Map.Entry<Id, Account> account(int id) {
            return Map.entry(new Id(Region.WEST, id), new Account(id));
        }
    }

    static class KeyShortened extends Bank<ShortId, Account> {

        @ReplicatedState
        private final Map<ShortId, Account> accounts = StoredMap.create();

        @Override
        Map<ShortId, Account> accounts() {
            return accounts;
        }

        @Override
        Map.Entry<ShortId, Account> account(int id) {
            return Map.entry(new ShortId(Region.WEST), new Account(id));
        }
    }
}
