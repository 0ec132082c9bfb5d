package io.raftify.replication.state;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.replication.TestParts;
import io.raftify.replication.support.Proxies;
import io.raftify.testnode.SingleMemberNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** States that were restored as something else once: now they are restored as they were, or refused by name. */
class StatesFoundHardTests {

    @Test
    void whileAnElementWasChangedWithinItsSetThereIsNoSnapshot() {
        context().withBean("bean", Accounts.class).run(context -> {
            spoil(target(context.getBean(Accounts.class)));

            assertThatThrownBy(() -> node(context).writeSnapshot())
                    .hasMessageContaining("are equal that were not when they were put in");
        });
    }

    @Test
    void aRollbackKeepsElementsThatHaveBecomeEqual() {
        context().withBean("bean", Accounts.class).run(context -> {
            Accounts accounts = context.getBean(Accounts.class);
            spoil(target(accounts));

            assertThatThrownBy(accounts::refuse).hasMessage("no");

            assertThat(target(accounts).accounts).hasSize(2);
            accounts.touch();
        });
    }

    private static void spoil(Accounts bean) {
        Account changed = new Account("ann", 0);
        bean.accounts.add(changed);
        bean.accounts.add(new Account("ann", 100));
        changed.cents = 100;
    }

    @Test
    void aFieldOfANewBuildThatBeginsWithTheContainerOfAnotherDoesNotEmptyIt() {
        byte[] snapshot = written(Names.class, names -> names.names.add("ann"));

        restored(NamesWithAlias.class, snapshot, names -> {
            assertThat(names.names).containsExactly("ann");
            assertThat(names.alias).isSameAs(names.names);
        });
    }

    @Test
    void aSnapshotThatIsOlderThanTheFirstCommandDoesNotSettleWhatMembersBeginWith() {
        byte[] snapshot = written(Identified.class, bean -> {});
        List<byte[]> log = new ArrayList<>();
        List<UUID> ids = new ArrayList<>();
        restored(Identified.class, snapshot, bean -> {}, context -> {
            context.getBean(Identified.class).touch();
            log.addAll(node(context).entries());
            ids.add(context.getBean(Identified.class).id());
        });
        for (byte[] start : new byte[][] {snapshot, null}) {
            context().withBean("bean", Identified.class).run(context -> {
                if (start != null) {
                    node(context).restore(start);
                }
                node(context).arrives(log.get(0)).join();
                ids.add(context.getBean(Identified.class).id());
            });
        }

        assertThat(Set.copyOf(ids)).hasSize(1);
    }

    @Test
    void aRecordThatRefersToAClassThatRefersToItIsRefusedAtTheStart() {
        context()
                .withBean("bean", Families.class)
                .run(context -> assertThat(context.getStartupFailure())
                        .hasMessageContaining("the record Child refers to Parent, which may refer to it"));
    }

    @Test
    void oneOfTwoFieldsOfOneTypeMayGetAWiderOne() {
        byte[] snapshot = written(TwoMaps.class, maps -> {
            maps.a.put("x", 1);
            maps.b.put("x", 1);
        });

        restored(OneIsWider.class, snapshot, maps -> {
            assertThat(maps.a).containsEntry("x", 1);
            assertThat(maps.b).containsEntry("x", 1L);
        });
    }

    @Test
    void oneClassThatBecameTwoIsRefused() {
        byte[] snapshot = written(TwoLists.class, lists -> {
            lists.a.add(new Thing());
            lists.b.add(new Thing());
        });

        context()
                .withBean("bean", OneIsAnother.class)
                .run(context -> assertThatIOException()
                        .isThrownBy(() -> node(context).restore(snapshot))
                        .withMessageContaining("Thing in one place and as")
                        .withMessageContaining("OtherThing in another"));
    }

    @Test
    void whoeverCatchesAnExceptionCannotChangeTheState() {
        context().withBean("bean", Bank.class).run(context -> {
            Bank bank = context.getBean(Bank.class);
            assertThatThrownBy(bank::pay).isInstanceOfSatisfying(TooLittle.class, refused -> {
                assertThat(refused.owner.cents).isEqualTo(5);
                refused.owner.cents = 1_000_000;
            });
            assertThat(bank.cents()).isEqualTo(5);
        });
    }

    @Test
    void whoHasWhatMakesADifferenceForDigests() {
        Map<String, byte[]> annHasIt = digests(customers -> fill(customers, "gold", null));
        Map<String, byte[]> bobHasIt = digests(customers -> fill(customers, null, "gold"));

        assertThat(annHasIt.get("bean.customers")).isNotEqualTo(bobHasIt.get("bean.customers"));
        assertThat(digests(customers -> fill(customers, "gold", null)).get("bean.customers"))
                .isEqualTo(annHasIt.get("bean.customers"));
    }

    @Test
    void setsWhoseElementsHaveSetsFindThemAgain() {
        byte[] snapshot = written(Teams.class, bean -> {
            Team team = new Team();
            team.name = "a";
            Person ann = new Person();
            ann.name = "ann";
            team.members.add(ann);
            ann.teams.add(team);
            bean.teams.put("a", team);
        });

        restored(Teams.class, snapshot, teams -> {
            Team team = teams.teams.get("a");
            Person ann = team.members.iterator().next();
            assertThat(ann.teams.contains(team)).isTrue();
            assertThat(team.members.contains(ann)).isTrue();
        });
    }

    @Test
    void aComparatorMayLookAtAnotherFieldOfTheState() {
        byte[] snapshot = written(Ranking.class, ranking -> {
            ranking.scores.putAll(Map.of("a", 1, "b", 2));
            ranking.order.addAll(List.of("a", "b"));
        });

        restored(Ranking.class, snapshot, ranking -> assertThat(ranking.order).containsExactly("b", "a"));
    }

    @Test
    void nothingWhereAnOptionalBelongsStaysNothing() {
        byte[] snapshot = written(Maybe.class, maybe -> maybe.value = null);

        restored(Maybe.class, snapshot, maybe -> assertThat(maybe.value).isNull());
    }

    private static <T> byte[] written(Class<T> type, Consumer<T> filling) {
        byte[][] snapshot = new byte[1][];
        context().withBean("bean", type).run(context -> {
            filling.accept(target(context.getBean(type)));
            snapshot[0] = node(context).writeSnapshot();
        });
        return snapshot[0];
    }

    private static <T> void restored(Class<T> type, byte[] snapshot, Consumer<T> seen) {
        restored(type, snapshot, seen, context -> {});
    }

    private interface Looking {
        void look(org.springframework.boot.test.context.assertj.AssertableApplicationContext context) throws Exception;
    }

    private static <T> void restored(Class<T> type, byte[] snapshot, Consumer<T> seen, Looking then) {
        context().withBean("bean", type).run(context -> {
            node(context).restore(snapshot);
            seen.accept(target(context.getBean(type)));
            then.look(context);
        });
    }

    private static Map<String, byte[]> digests(Consumer<Customers> filling) {
        Map<String, byte[]> digests = new HashMap<>();
        context().withBean("bean", Customers.class).run(context -> {
            filling.accept(target(context.getBean(Customers.class)));
            digests.putAll(new StateDigests(TestParts.state(context.getBean(ReplicatedBeans.class)))
                    .capture()
                    .digests());
        });
        return digests;
    }

    private static void fill(Customers bean, @Nullable String ofAnn, @Nullable String ofBob) {
        for (String name : List.of("ann", "bob")) {
            Customer customer = new Customer(name);
            String item = name.equals("ann") ? ofAnn : ofBob;
            if (item != null) {
                customer.cart.items.add(item);
            }
            bean.customers.add(customer);
        }
    }

    private static SingleMemberNode node(
            org.springframework.boot.test.context.assertj.AssertableApplicationContext context) {
        return context.getBean(SingleMemberNode.class);
    }

    @SuppressWarnings("unchecked")
    private static <T> T target(T bean) {
        return (T) Proxies.target(bean);
    }

    static class Any {
        @ReplicatedCommand("any.touch")
        public void touch() {}
    }

    static final class Account {
        final String owner;
        long cents;

        Account(String who, long cents) {
            this.owner = who;
            this.cents = cents;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Account account && owner.equals(account.owner) && cents == account.cents;
        }

        @Override
        public int hashCode() {
            return Objects.hash(owner, cents);
        }
    }

    static class Accounts extends Any {
        @ReplicatedState
        final Set<Account> accounts = new HashSet<>();

        @ReplicatedCommand(value = "accounts.refuse", atomic = true)
        public void refuse() {
            accounts.add(new Account("bob", 1));
            throw new IllegalStateException("no");
        }
    }

    static class Names extends Any {
        @ReplicatedState
        final List<String> names = new ArrayList<>();
    }

    static class NamesWithAlias extends Names {
        @ReplicatedState
        List<String> alias = names;
    }

    static class Identified extends Any {
        @ReplicatedState
        UUID id = UUID.randomUUID();

        @ReplicatedQuery
        public UUID id() {
            return id;
        }
    }

    static final class Parent {
        final List<Child> children = new ArrayList<>();
    }

    record Child(Parent parent) {}

    static class Families extends Any {
        @ReplicatedState
        final List<Parent> parents = new ArrayList<>();
    }

    static class TwoMaps extends Any {
        @ReplicatedState
        final Map<String, Integer> a = new HashMap<>();

        @ReplicatedState
        final Map<String, Integer> b = new HashMap<>();
    }

    static class OneIsWider extends Any {
        @ReplicatedState
        final Map<String, Integer> a = new HashMap<>();

        @ReplicatedState
        final Map<String, Long> b = new HashMap<>();
    }

    static final class Thing {
        int n;
    }

    static final class OtherThing {
        int n;
    }

    static class TwoLists extends Any {
        @ReplicatedState
        final List<Thing> a = new ArrayList<>();

        @ReplicatedState
        final List<Thing> b = new ArrayList<>();
    }

    static class OneIsAnother extends Any {
        @ReplicatedState
        final List<Thing> a = new ArrayList<>();

        @ReplicatedState
        final List<OtherThing> b = new ArrayList<>();
    }

    static final class TooLittle extends RuntimeException {
        final transient Account owner;

        TooLittle(Account owner) {
            this.owner = owner;
        }
    }

    static class Bank {
        @ReplicatedState
        final Map<String, Account> accounts = new HashMap<>(Map.of("ann", new Account("ann", 5)));

        @ReplicatedCommand("bank.pay")
        public void pay() {
            throw new TooLittle(accounts.get("ann"));
        }

        @ReplicatedQuery
        public long cents() {
            return accounts.get("ann").cents;
        }
    }

    static final class Cart {
        final List<String> items = new ArrayList<>();
    }

    static final class Customer {
        final String name;
        final Cart cart = new Cart();

        Customer(String name) {
            this.name = name;
        }
    }

    static class Customers extends Any {
        @ReplicatedState
        final List<Customer> customers = new ArrayList<>();
    }

    static final class Person {
        String name = "";
        final Set<Team> teams = new HashSet<>();

        @Override
        public int hashCode() {
            return name.hashCode();
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Person person && name.equals(person.name);
        }
    }

    static final class Team {
        String name = "";
        final Set<Person> members = new HashSet<>();

        @Override
        public int hashCode() {
            return Objects.hash(name, members);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Team team && name.equals(team.name) && members.equals(team.members);
        }
    }

    static class Teams extends Any {
        @ReplicatedState
        final Map<String, Team> teams = new HashMap<>();
    }

    static class Ranking extends Any {
        @ReplicatedState
        final Set<String> order = new TreeSet<>((one, other) -> score(other) - score(one));

        @ReplicatedState
        final Map<String, Integer> scores = new HashMap<>();

        private int score(String name) {
            return scores.get(name);
        }
    }

    static class Maybe extends Any {
        @ReplicatedState
        @Nullable Optional<String> value = Optional.empty();
    }
}
