package io.raftify.replication.stored;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.core.ResolvableType.forClass;

import io.raftify.annotation.Formerly;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.BulkChange;
import io.raftify.replication.StoredMap;
import io.raftify.replication.TypePositions;
import io.raftify.replication.TypePositions.Position;
import io.raftify.replication.TypePositions.Refused;
import io.raftify.replication.encoding.SupportedValues.Fare;
import io.raftify.replication.encoding.SupportedValues.Money;
import io.raftify.testnode.SingleMemberNode;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A key or value of a stored map changes between a record and an immutable class. */
@NullMarked
class StoredClassChangeTests {

    static final class Renamed {

        final String currency;

        @Formerly("cents")
        final long amount;

        Renamed(String currency, long amount) {
            this.currency = currency;
            this.amount = amount;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Renamed that && amount == that.amount && currency.equals(that.currency);
        }

        @Override
        public int hashCode() {
            return Objects.hash(currency, amount);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"STORED_KEY", "STORED_KEY_COMPONENT", "STORED_VALUE"})
    void tableKeepsItsData(Position position) throws Refused {
        List<Object> versions = List.of(new Money(7, "EUR"), new Fare(7, "EUR"), new Renamed("EUR", 7));
        for (Object from : versions) {
            for (Object to : versions) {
                TypePositions.Data data =
                        position.declare(forClass(from.getClass())).write(from);

                assertThat(position.declare(forClass(to.getClass())).read(data)).isEqualTo(to);
            }
        }
    }

    abstract static class Prices<T> {

        @ReplicatedState
        private final StoredMap<T, T> map = StoredMap.create();

        @ReplicatedCommand("put")
        public void put(T price) {
            map.put(price, price);
        }

        @ReplicatedQuery
        public @Nullable T get(T price) {
            return map.get(price);
        }
    }

    static class Records extends Prices<Money> {}

    static class Classes extends Prices<Fare> {}

    @Test
    void imageKeepsItsData() {
        AtomicReference<byte[]> snapshot = new AtomicReference<>();
        context().withBean("prices", Records.class).run(context -> {
            context.getBean(Records.class).put(new Money(7, "EUR"));
            snapshot.set(context.getBean(SingleMemberNode.class).writeSnapshot());
        });
        context().withBean("prices", Classes.class).run(context -> {
            context.getBean(SingleMemberNode.class).restore(snapshot.get());

            assertThat(context.getBean(Classes.class).get(new Fare(7, "EUR"))).isEqualTo(new Fare(7, "EUR"));
            snapshot.set(context.getBean(SingleMemberNode.class).writeSnapshot());
        });
        context().withBean("prices", Records.class).run(context -> {
            context.getBean(SingleMemberNode.class).restore(snapshot.get());

            assertThat(context.getBean(Records.class).get(new Money(7, "EUR"))).isEqualTo(new Money(7, "EUR"));
        });
    }

    static class Sweep {

        @ReplicatedState
        private final StoredMap<Fare, byte[]> map = StoredMap.create();

        @ReplicatedState
        private BulkChange<Fare> change = new BulkChange<>();

        @ReplicatedCommand("fill")
        public void fill() {
            for (int cents = 0; cents < 5; cents++) {
                map.put(new Fare(cents, "EUR"), new byte[1 << 20]);
            }
            change.start("shrink");
        }

        @ReplicatedCommand("step")
        public boolean step() {
            return change.replaceAll(map, (fare, bytes) -> new byte[bytes.length >> 10]);
        }

        @ReplicatedQuery
        public List<Integer> lengths() {
            return map.values().stream().map(bytes -> bytes.length).toList();
        }
    }

    @Test
    void bulkChangeCountsBytesAndResumesAtAClassKey() {
        context(Sweep.class).run(context -> {
            Sweep sweep = context.getBean(Sweep.class);
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            sweep.fill();

            assertThat(sweep.step()).isTrue();
            node.restore(node.writeSnapshot());

            assertThat(sweep.lengths()).containsExactly(1 << 10, 1 << 10, 1 << 20, 1 << 20, 1 << 20);
            assertThat(sweep.step()).isTrue();
            assertThat(sweep.step()).isFalse();
            assertThat(sweep.lengths()).hasSize(5).containsOnly(1 << 10);
        });
    }
}
