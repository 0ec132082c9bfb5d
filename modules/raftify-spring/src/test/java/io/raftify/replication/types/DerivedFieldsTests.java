package io.raftify.replication.types;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.annotation.Derived;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.testnode.SingleMemberNode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@NullMarked
class DerivedFieldsTests {

    private static ApplicationContextRunner with(Class<?> bean) {
        return context().withBean("till", bean);
    }

    @Test
    void aQueryThatFillsItLeavesTheStateUnchanged() {
        with(Till.class).run(context -> {
            Till till = context.getBean(Till.class);
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            till.add(3);
            byte[] before = node.writeSnapshot();

            assertThat(till.total()).isEqualTo(3);

            assertThat(node.writeSnapshot()).isEqualTo(before);
            assertThat(node.warnings()).isEmpty();
        });
    }

    @Test
    void aRollbackAndARestoreEmptyIt() {
        with(Till.class).run(context -> {
            Till till = context.getBean(Till.class);
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            till.add(3);
            byte[] snapshot = node.writeSnapshot();
            till.add(4);

            assertThatThrownBy(() -> till.add(1_000)).hasMessage("too much: 1007");
            assertThat(till.total()).isEqualTo(7);
            node.restore(snapshot);
            assertThat(till.total()).isEqualTo(3);
        });
    }

    @Test
    void anArgumentArrivesWithoutIt() {
        with(Till.class).run(context -> {
            Order order = new Order();
            order.add(5);
            order.total = 99L;

            assertThat(context.getBean(Till.class).price(order)).isEqualTo(5);
        });
    }

    @Test
    void markingAnExistingFieldLosesNoData() {
        with(Earlier.class).run(earlier -> {
            earlier.getBean(Earlier.class).add(3);
            with(Till.class).run(context -> {
                context.getBean(SingleMemberNode.class)
                        .restore(earlier.getBean(SingleMemberNode.class).writeSnapshot());
                assertThat(context.getBean(Till.class).total()).isEqualTo(3);
            });
        });
    }

    @Test
    void fieldsThatCannotBeEmptiedAreRefused() {
        with(Unfit.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll(
                                "Value.fixed is final",
                                "Value.unknown has an initial value",
                                "Unfit.cached belongs to the bean"));
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void aFieldThatIsNeverFilledOrNeverResetIsAFinding(CapturedOutput output) {
        with(Careless.class)
                .run(context -> assertThat(output)
                        .contains("without computing it (Basket.count)", "does not reset it (Basket.total)"));
    }

    static class Order {
        private final List<Long> lines = new ArrayList<>();

        @Derived
        private @Nullable Long total;

        void add(long cents) {
            lines.add(cents);
            total = null;
        }

        long total() {
            if (total == null) {
                total = lines.stream().mapToLong(cents -> cents).sum();
            }
            return total;
        }
    }

    static class Till {
        @ReplicatedState
        private Order order = new Order();

        @ReplicatedCommand(value = "add", atomic = true)
        public void add(long cents) {
            order.add(cents);
            if (cents > 100) {
                throw new IllegalArgumentException("too much: " + order.total());
            }
        }

        @ReplicatedCommand("price")
        public long price(Order other) {
            return other.total();
        }

        @ReplicatedQuery
        public long total() {
            return order.total();
        }
    }

    static class Earlier {
        static class Order {
            final List<Long> lines = new ArrayList<>();

            @Nullable Long total;
        }

        @ReplicatedState
        private Earlier.Order order = new Earlier.Order();

        @ReplicatedCommand("add")
        public void add(long cents) {
            order.lines.add(cents);
            order.total = 99L;
        }
    }

    static class Unfit extends Till {
        static class Value {
            int id;

            @Derived
            final List<Long> fixed = new ArrayList<>();

            @Derived
            long unknown = -1;
        }

        @ReplicatedState
        final List<Value> values = new ArrayList<>();

        @Derived
        long cached;
    }

    static class Careless {
        static class Basket {
            long cents;

            @Derived
            long total;

            @Derived
            int count;

            long total() {
                total = total == 0 ? cents : total;
                return total;
            }
        }

        @ReplicatedState
        Basket basket = new Basket();

        @ReplicatedCommand("add")
        public void add(long cents) {
            basket.cents += cents;
            basket.count++;
        }

        @ReplicatedQuery
        public long average() {
            return basket.total() / basket.count;
        }
    }
}
