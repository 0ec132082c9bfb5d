package io.raftify.replication.graph;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.support.Proxies;
import io.raftify.testnode.SingleMemberNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The state is one graph: an object that several places refer to is one object again after a restart. */
class SharedObjectsTests {

    @Test
    void twoIndexesOverOneObjectAgreeAfterARestart() {
        restarted(Orders.class, orders -> orders.place(1, "ann"), orders -> {
            orders.pay(1);
            assertThat(target(orders).byCustomer.get("ann"))
                    .containsExactly(target(orders).byId.get(1L));
            assertThat(target(orders).byCustomer.get("ann").get(0).paid).isTrue();
            assertThat(target(orders).newest).isSameAs(target(orders).byId.get(1L));
        });
    }

    @Test
    void anObjectWithoutEqualsIsFoundInItsListAfterARestart() {
        restarted(
                Orders.class,
                orders -> {
                    orders.place(1, "ann");
                    orders.place(2, "ann");
                },
                orders -> {
                    orders.cancel(1);
                    assertThat(target(orders).byCustomer.get("ann"))
                            .containsExactly(target(orders).byId.get(2L));
                });
    }

    @Test
    void parentsAndChildrenKnowEachOtherAfterARestart() {
        restarted(
                Families.class,
                families -> {
                    families.add("ann", null);
                    families.add("bob", "ann");
                    families.add("cid", "ann");
                },
                families -> {
                    Map<String, Person> people = target(families).people;
                    Person ann = people.get("ann");
                    assertThat(ann.children).containsExactlyInAnyOrder(people.get("bob"), people.get("cid"));
                    assertThat(people.get("bob").parent).isSameAs(ann);
                    assertThat(ann.children.contains(people.get("cid")))
                            .as("which is found by its hash code")
                            .isTrue();
                    assertThat(ann.sorted).extracting(person -> person.name).containsExactly("bob", "cid");
                });
    }

    @Test
    void howDeepAGraphIsDoesNotMatter() {
        int depth = 100_000;
        restarted(Chain.class, chain -> chain.grow(depth), chain -> {
            int links = 0;
            Link last = null;
            for (Link link = target(chain).first; link != null; link = link.next) {
                last = link;
                links++;
            }
            assertThat(links).isEqualTo(depth);
            assertThat(target(chain).last).isSameAs(last);
        });
    }

    /** Large ones are captured by several threads. */
    @Tag("extended")
    @Test
    void aLargeContainerKeepsItsOrderAndWhatItSharesWithAnother() {
        int size = 100_001;
        restarted(Crowd.class, crowd -> crowd.grow(size), crowd -> {
            Crowd bean = target(crowd);
            assertThat(bean.inOrder.keySet()).containsExactlyElementsOf(bean.names);
            assertThat(bean.names).hasSize(size).startsWith("0", "7").endsWith("" + 7 * (size - 1));
            assertThat(bean.inOrder.get("630007").id).isEqualTo(90_001);
            assertThat(bean.hashed.get(90_001L)).isSameAs(bean.inOrder.get("630007"));
        });
    }

    /** What is small is captured once for each that refers to it, by several threads; what is large once. */
    @Test
    void whatManyObjectsShareIsOneAgain() {
        int size = 40_000;
        restarted(Market.class, market -> market.open(size), market -> {
            List<Basket> baskets = target(market).baskets;
            assertThat(baskets).hasSize(size);
            for (int i = 0; i < size; i += 2) {
                Basket basket = baskets.get(i);
                Basket neighbour = baskets.get(i + 1);
                assertThat(basket.few).isSameAs(neighbour.few).hasSize(1);
                assertThat(basket.few.get(0)).isSameAs(basket.first).isSameAs(neighbour.first);
                assertThat(basket.first.id).isEqualTo(i);
                assertThat(basket.few).isNotSameAs(baskets.get((i + 2) % size).few);
                assertThat(basket.all).isSameAs(neighbour.all).isSameAs(baskets.get(0).all);
                assertThat(basket.offers).isSameAs(target(market).offers).hasSize(1);
            }
            assertThat(baskets.get(0).all).hasSize(size);
            for (int i = 0; i < size; i++) {
                assertThat(baskets.get(0).all.get(i)).isSameAs(baskets.get(i).first);
            }
        });
    }

    @Test
    void containersAndArraysThatAreSharedAreOneAgain() {
        restarted(Shelves.class, Shelves::fill, shelves -> {
            Shelves bean = target(shelves);
            assertThat(bean.current).isSameAs(bean.shown).containsExactly("a");
            assertThat(bean.boxes.get(0).numbers)
                    .isSameAs(bean.boxes.get(1).numbers)
                    .containsExactly(1, 2);
            assertThat(bean.boxes.get(0).names)
                    .isSameAs(bean.boxes.get(1).names)
                    .containsExactly("x");
            assertThat(bean.boxes.get(0).of).isSameAs(bean.boxes);
        });
    }

    @Test
    void equalObjectsThatAreTwoStayTwo() {
        restarted(
                Shelves.class,
                shelves -> {
                    shelves.fill();
                    shelves.separate();
                },
                shelves -> {
                    Shelves bean = target(shelves);
                    assertThat(bean.current).isNotSameAs(bean.shown).isEqualTo(bean.shown);
                });
    }

    @Test
    void whatAConstructorDoesToItsArgumentsIsNotDoneAgain() {
        restarted(Accounts.class, accounts -> accounts.open("ann", 5), accounts -> {
            Account account = target(accounts).accounts.get("ann");
            assertThat(account.cents).isEqualTo(500);
            assertThat(account.owner).isEqualTo("owner ann");
            assertThat(account.note)
                    .as("a transient field is state like any other")
                    .isEqualTo("opened");
        });
    }

    /** A record is created with all that it has, so nothing of that can refer to it before. */
    @Test
    void aRecordThatRefersToItselfIsReportedByName() {
        context(Rings.class).run(context -> {
            context.getBean(Rings.class).close();
            assertThatThrownBy(() -> context.getBean(SingleMemberNode.class).writeSnapshot())
                    .hasStackTraceContaining("Ring refers to itself through others");
        });
    }

    @Test
    void anAtomicCommandThatThrowsLeavesOneObjectOne() {
        context(Orders.class).run(context -> {
            Orders orders = context.getBean(Orders.class);
            orders.place(1, "ann");
            assertThatThrownBy(() -> orders.payAndThrow(1)).isInstanceOf(IllegalStateException.class);
            assertThat(target(orders).byId.get(1L).paid).isFalse();
            assertThat(target(orders).byCustomer.get("ann"))
                    .containsExactly(target(orders).byId.get(1L));
        });
    }

    private static <T> void restarted(Class<T> type, Consumer<T> before, Consumer<T> after) {
        byte[][] snapshot = new byte[1][];
        context(type).run(context -> {
            T bean = context.getBean(type);
            before.accept(bean);
            snapshot[0] = context.getBean(SingleMemberNode.class).writeSnapshot();
            after.accept(bean);
        });
        context(type).run(context -> {
            context.getBean(SingleMemberNode.class).restore(snapshot[0]);
            after.accept(context.getBean(type));
        });
    }

    @SuppressWarnings("unchecked")
    private static <T> T target(T bean) {
        return (T) Proxies.target(bean);
    }

    static final class Order {

        private final long id;
        private final String customer;
        private boolean paid;

        Order(long id, String customer) {
            this.id = id;
            this.customer = customer;
        }
    }

    static class Orders {

        @ReplicatedState
        final Map<Long, Order> byId = new HashMap<>();

        @ReplicatedState
        final Map<String, List<Order>> byCustomer = new HashMap<>();

        @ReplicatedState
        @Nullable Order newest;

        @ReplicatedCommand("orders.place")
        public void place(long id, String customer) {
            newest = new Order(id, customer);
            byId.put(id, newest);
            byCustomer.computeIfAbsent(customer, none -> new ArrayList<>()).add(newest);
        }

        @ReplicatedCommand("orders.pay")
        public void pay(long id) {
            byId.get(id).paid = true;
        }

        @ReplicatedCommand("orders.cancel")
        public void cancel(long id) {
            Order order = byId.remove(id);
            if (order != null) {
                byCustomer.get(order.customer).remove(order);
            }
        }

        @ReplicatedCommand(value = "orders.pay-and-throw", atomic = true)
        public void payAndThrow(long id) {
            byId.get(id).paid = true;
            throw new IllegalStateException("not now");
        }
    }

    static final class Person implements Comparable<Person> {

        String name = "";

        @Nullable Person parent;

        Set<Person> children = new HashSet<>();
        Set<Person> sorted = new TreeSet<>();

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Person person && name.equals(person.name) && Objects.equals(parent, person.parent);
        }

        @Override
        public int hashCode() {
            return Objects.hash(name, parent);
        }

        @Override
        public int compareTo(Person other) {
            return name.compareTo(other.name);
        }
    }

    static class Families {

        @ReplicatedState
        final Map<String, Person> people = new LinkedHashMap<>();

        @ReplicatedCommand("families.add")
        public void add(String name, @Nullable String parent) {
            Person person = new Person();
            person.name = name;
            person.parent = parent != null ? people.get(parent) : null;
            people.put(name, person);
            if (person.parent != null) {
                person.parent.children.add(person);
                person.parent.sorted.add(person);
            }
        }
    }

    static final class Link {
        @Nullable Link next;
    }

    static class Chain {

        @ReplicatedState
        @Nullable Link first;

        @ReplicatedState
        @Nullable Link last;

        @ReplicatedCommand("chain.grow")
        public void grow(int by) {
            for (int i = 0; i < by; i++) {
                Link link = new Link();
                if (last == null) {
                    first = link;
                } else {
                    last.next = link;
                }
                last = link;
            }
        }
    }

    static class Crowd {

        @ReplicatedState
        final Map<String, Order> inOrder = new LinkedHashMap<>();

        @ReplicatedState
        final List<String> names = new ArrayList<>();

        @ReplicatedState
        final Map<Long, Order> hashed = new HashMap<>();

        @ReplicatedCommand("crowd.grow")
        public void grow(int to) {
            for (int i = 0; i < to; i++) {
                Order order = new Order(i, "c" + i % 10);
                names.add("" + 7 * i);
                inOrder.put("" + 7 * i, order);
                hashed.put((long) i, order);
            }
        }
    }

    static final class Basket {
        Order first = new Order(0, "");
        List<Order> few = List.of();
        List<Order> all = List.of();
        List<Order> offers = List.of();
    }

    static class Market {

        @ReplicatedState
        final List<Basket> baskets = new ArrayList<>();

        @ReplicatedState
        final List<Order> offers = new ArrayList<>();

        @ReplicatedCommand("market.open")
        public void open(int size) {
            List<Order> all = new ArrayList<>();
            for (int i = 0; i < size; i++) {
                Basket basket = new Basket();
                basket.first = i % 2 == 0 ? new Order(i, "c" + i) : all.get(i - 1);
                basket.few = i % 2 == 0 ? new ArrayList<>(List.of(basket.first)) : baskets.get(i - 1).few;
                basket.all = all;
                basket.offers = offers;
                all.add(basket.first);
                baskets.add(basket);
            }
            offers.add(all.get(0));
        }
    }

    static final class Box {
        int[] numbers = {};
        List<String> names = List.of();
        List<Box> of = List.of();
    }

    static class Shelves {

        @ReplicatedState
        List<String> current = new ArrayList<>();

        @ReplicatedState
        List<String> shown = new ArrayList<>();

        @ReplicatedState
        final List<Box> boxes = new ArrayList<>();

        @ReplicatedCommand("shelves.fill")
        public void fill() {
            shown = current;
            current.add("a");
            int[] numbers = {1, 2};
            List<String> names = new ArrayList<>(List.of("x"));
            for (int i = 0; i < 2; i++) {
                Box box = new Box();
                box.numbers = numbers;
                box.names = names;
                box.of = boxes;
                boxes.add(box);
            }
        }

        @ReplicatedCommand("shelves.separate")
        public void separate() {
            current = new ArrayList<>(shown);
        }
    }

    static final class Account {

        private final String owner;
        private final long cents;
        private transient String note;

        Account(String owner, long euros) {
            this.owner = "owner " + owner;
            this.cents = euros * 100;
            this.note = "opened";
        }
    }

    static class Accounts {

        @ReplicatedState
        final Map<String, Account> accounts = new HashMap<>();

        @ReplicatedCommand("accounts.open")
        public void open(String owner, long euros) {
            accounts.put(owner, new Account(owner, euros));
        }
    }

    record Ring(List<Ring> next) {}

    static class Rings {

        @ReplicatedState
        final List<Ring> rings = new ArrayList<>();

        @ReplicatedCommand("rings.close")
        public void close() {
            Ring ring = new Ring(new ArrayList<>());
            ring.next().add(ring);
            rings.add(ring);
        }
    }
}
