package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.checking;
import static io.raftify.replication.ReplicationTestSupport.context;
import static io.raftify.replication.ReplicationTestSupport.copying;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.internal.KeptChangesPart;
import io.raftify.testnode.SingleMemberNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.util.ReflectionUtils;
import org.springframework.validation.Validator;
import reactor.core.publisher.Mono;
import tools.jackson.databind.json.JsonMapper;

/** Each inner command writes and then refuses, in a way that resembles a command which checks first. */
@NullMarked
class UnseenHalfTests {

    static final class Refused extends RuntimeException {

        private static final long serialVersionUID = 1;

        Refused() {}

        Refused(String message) {
            super(message);
        }
    }

    public static class Customer {

        private String name = "ann";
        private int attempts;

        public String getName() {
            return name;
        }

        public void setName(String name) {
            this.name = name;
        }

        @Nullable Customer login(String password) {
            attempts++;
            return password.equals("secret") ? this : null;
        }

        void check() {
            if (name.isBlank()) {
                throw new Refused();
            }
        }
    }

    static class Seats {

        @ReplicatedState
        private final Set<String> free = new TreeSet<>();

        @ReplicatedCommand("seats.reserve")
        public void reserve(String seat) {
            if (!free.remove(seat)) {
                throw new Refused();
            }
        }

        @ReplicatedCommand("seats.later")
        public CompletableFuture<String> later(String seat) {
            if (!free.remove(seat)) {
                throw new Refused();
            }
            return CompletableFuture.completedFuture(seat);
        }

        @ReplicatedCommand("seats.mono")
        public Mono<String> mono(String seat) {
            if (!free.remove(seat)) {
                throw new Refused();
            }
            return Mono.just(seat);
        }
    }

    abstract static class Shop {

        @ReplicatedState
        final List<String> orders = new ArrayList<>();

        @ReplicatedState
        final Map<String, Integer> stock = new TreeMap<>(Map.of("a", 1));

        @ReplicatedState
        final Map<String, Customer> customers = new TreeMap<>(Map.of("a", new Customer()));

        @ReplicatedState
        final Map<String, List<String>> inboxes = new TreeMap<>(Map.of("a", new ArrayList<>(), "b", new ArrayList<>()));

        @ReplicatedState
        int failures;

        @Autowired
        Seats seats;

        @ReplicatedQuery
        public String show() {
            Customer customer = customers.get("a");
            return customer.name + customer.attempts + orders + stock + inboxes + failures;
        }
    }

    abstract static class PlainShop extends Shop {
        public abstract void run(String id);
    }

    abstract static class FutureShop extends Shop {
        public abstract CompletableFuture<String> run(String id);
    }

    abstract static class MonoShop extends Shop {
        public abstract Mono<String> run(String id);
    }

    interface Caller {
        Mono<String> call();
    }

    static class PlainCaller implements Caller {

        @Autowired
        private PlainShop shop;

        @Override
        @ReplicatedCommand("outer")
        public Mono<String> call() {
            try {
                shop.run("a");
                return Mono.just("done");
            } catch (Refused refused) {
                return Mono.just("refused");
            }
        }
    }

    static class FutureCaller implements Caller {

        @Autowired
        private FutureShop shop;

        @Override
        @ReplicatedCommand("outer")
        public Mono<String> call() {
            return Mono.fromFuture(shop.run("a").exceptionally(refused -> "refused"));
        }
    }

    static class MonoCaller implements Caller {

        @Autowired
        private MonoShop shop;

        @Override
        @ReplicatedCommand("outer")
        public Mono<String> call() {
            return shop.run("a").onErrorReturn("refused");
        }
    }

    // A failed future, and a write after its creation.

    static class FutureThenWrite extends FutureShop {
        @Override
        @ReplicatedCommand("shop.run")
        public CompletableFuture<String> run(String id) {
            CompletableFuture<String> seat = seats.later(id);
            orders.add(id);
            return seat;
        }
    }

    static class WhenComplete extends FutureShop {
        @Override
        @ReplicatedCommand("shop.run")
        public CompletableFuture<String> run(String id) {
            return seats.later(id).whenComplete((seat, refused) -> failures += refused == null ? 0 : 1);
        }
    }

    static class ThenCombine extends FutureShop {
        @Override
        @ReplicatedCommand("shop.run")
        public CompletableFuture<String> run(String id) {
            return seats.later(id).thenCombine(order(id), String::concat);
        }

        private CompletableFuture<String> order(String id) {
            orders.add(id);
            return CompletableFuture.completedFuture(id);
        }
    }

    static class DoOnError extends MonoShop {
        @Override
        @ReplicatedCommand("shop.run")
        public Mono<String> run(String id) {
            return seats.mono(id).doOnError(refused -> failures++);
        }
    }

    // A write by a library.

    static class CopyProperties extends PlainShop {
        @Override
        @ReplicatedCommand("shop.run")
        public void run(String id) {
            Customer edited = new Customer();
            edited.setName("");
            Customer customer = customers.get(id);
            BeanUtils.copyProperties(edited, customer);
            customer.check();
        }
    }

    static class UpdateValue extends PlainShop {

        private final JsonMapper mapper = new JsonMapper();

        @Override
        @ReplicatedCommand("shop.run")
        public void run(String id) {
            Customer customer = customers.get(id);
            mapper.updateValue(customer, Map.of("name", ""));
            customer.check();
        }
    }

    // A write to collections that have passed variable arguments.

    static class StreamOf extends PlainShop {
        @Override
        @ReplicatedCommand("shop.run")
        public void run(String id) {
            Stream.of(inboxes.get(id), inboxes.get("b")).forEach(inbox -> inbox.add("booked"));
            seats.reserve(id);
        }
    }

    static class AsList extends PlainShop {
        @Override
        @ReplicatedCommand("shop.run")
        public void run(String id) {
            for (List<String> inbox : Arrays.asList(inboxes.get(id), inboxes.get("b"))) {
                inbox.add("booked");
            }
            seats.reserve(id);
        }
    }

    // A library throws the application's exception.

    static class FailOnError extends PlainShop {

        private static final Validator NAMED = Validator.forInstanceOf(Customer.class, (customer, errors) -> {
            if (customer.getName().isBlank()) {
                errors.reject("blank");
            }
        });

        @Override
        @ReplicatedCommand("shop.run")
        public void run(String id) {
            Customer customer = customers.get(id);
            customer.setName("");
            NAMED.validateObject(customer).failOnError(Refused::new);
        }
    }

    static class WritingSupplier extends PlainShop {
        @Override
        @ReplicatedCommand("shop.run")
        public void run(String id) {
            var unused = Optional.ofNullable(customers.get("unknown")).orElseThrow(() -> {
                failures++;
                return new Refused();
            });
        }
    }

    static class Rethrown extends PlainShop {
        @Override
        @ReplicatedCommand("shop.run")
        public void run(String id) {
            try {
                seats.reserve(id);
            } catch (Refused refused) {
                failures++;
                ReflectionUtils.rethrowRuntimeException(refused);
            }
        }
    }

    // A result of null follows a write.

    static class Reassigned extends PlainShop {
        @Override
        @ReplicatedCommand("shop.run")
        public void run(String id) {
            orders.add(id);
            String blocked = null;
            if (id.length() < 2) {
                blocked = id;
            }
            if (blocked != null) {
                throw new Refused();
            }
        }
    }

    static class MapToNull extends PlainShop {
        @Override
        @ReplicatedCommand("shop.run")
        public void run(String id) {
            var unused = Optional.ofNullable(customers.get(id))
                    .map(customer -> customer.login("wrong"))
                    .orElseThrow(Refused::new);
        }
    }

    static class LastItem extends PlainShop {
        @Override
        @ReplicatedCommand("shop.run")
        public void run(String id) {
            Integer left = stock.computeIfPresent(id, (key, count) -> count > 1 ? count - 1 : null);
            if (left == null) {
                seats.reserve(id);
            }
        }
    }

    static Stream<Class<?>> shops() {
        return Stream.of(
                FutureThenWrite.class,
                WhenComplete.class,
                ThenCombine.class,
                DoOnError.class,
                CopyProperties.class,
                UpdateValue.class,
                StreamOf.class,
                AsList.class,
                FailOnError.class,
                WritingSupplier.class,
                Rethrown.class,
                Reassigned.class,
                MapToNull.class,
                LastItem.class);
    }

    @ParameterizedTest
    @MethodSource("shops")
    void halfOfAnInnerCommandNeverStaysUnreported(Class<?> type) {
        Class<?> caller = PlainShop.class.isAssignableFrom(type)
                ? PlainCaller.class
                : FutureShop.class.isAssignableFrom(type) ? FutureCaller.class : MonoCaller.class;
        checking(DeterminismCheck.WARN, context(Seats.class, type, caller)).run(context -> {
            Shop shop = context.getBean(Shop.class);
            String before = shop.show();

            Throwable thrown =
                    catchThrowable(() -> context.getBean(Caller.class).call().block());

            assertThat(shop.show())
                    .as(
                            "%s, thrown %s, warnings %s",
                            type.getSimpleName(),
                            thrown,
                            context.getBean(SingleMemberNode.class).warnings())
                    .isEqualTo(before);
        });
    }

    @ParameterizedTest
    @MethodSource("shops")
    void theUpgradeListsACommandThatKeepsItsChanges(Class<?> type) {
        copying(Seats.class, type).run(context -> {
            SingleMemberNode node = context.getBean(SingleMemberNode.class);

            assertThat(KeptChangesPart.read(node.announced(node.status().nodeId(), KeptChangesPart.NAME)))
                    .as(type.getSimpleName())
                    .anyMatch(row -> row.contains("'shop.run'"));
        });
    }
}
