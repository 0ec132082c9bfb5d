package io.raftify.replication.encoding.change;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.annotation.Formerly;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.CommittedCommand;
import io.raftify.node.UnsupportedEntryException;
import io.raftify.replication.HistorySettings;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.replication.ReplicatedStateMachine;
import io.raftify.replication.ReplicationTestSupport;
import io.raftify.replication.TestParts;
import io.raftify.replication.support.Proxies;
import io.raftify.testnode.SingleMemberNode;
import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;

/** Renames within the values that snapshots and log entries hold. */
class RenamedValuesTests {

    @SuppressWarnings("ArrayRecordComponent")
    private record Stored(byte[] snapshot, CommittedCommand entry, Map<String, String> arguments) {}

    static Stream<Arguments> renames() {
        return Stream.of(
                Arguments.of(new Sale(5), new LostSale(0), new KeptSale(5), "LostSale.cents"),
                Arguments.of(new BoxedSale(0L), new LostSale(0), new KeptBoxedSale(0L), "LostSale.cents"),
                Arguments.of(
                        new Order(List.of("a")),
                        new LostOrder(List.of()),
                        new KeptOrder(List.of("a")),
                        "LostOrder.lines"),
                Arguments.of(new Quota(0), new LostQuota(), new KeptQuota(0), "LostQuota.left"),
                Arguments.of(Light.GREEN, LostLight.GO, KeptLight.GO, "LostLight"),
                Arguments.of(
                        new Lights(Map.of(Light.GREEN, 1)),
                        new LostLights(Map.of()),
                        new KeptLights(Map.of(KeptLight.GO, 1)),
                        "LostLight"));
    }

    @Tag("extended")
    @ParameterizedTest
    @MethodSource("renames")
    void renameIsRejectedUntilDeclaredAndThenWorksInBothDirections(
            Object original, Object undeclared, Object declared, String name) {
        Stored before = store(original);
        Stored after = store(declared);

        holding(undeclared).run(context -> {
            ReplicatedStateMachine machine = context.getBean(ReplicatedStateMachine.class);
            assertThatThrownBy(() -> machine.restore(() -> new ByteArrayInputStream(before.snapshot())))
                    .hasMessageContainingAll(name, "@Formerly");
            assertThatThrownBy(() -> machine.apply(before.entry()))
                    .isInstanceOf(UnsupportedEntryException.class)
                    .hasMessageContainingAll(name, "@Formerly");
        });
        assertReads(holding(declared), before, declared);
        assertReads(holding(original), after, original);
        assertThat(after.arguments()).as("so the command is not held back").isEqualTo(before.arguments());
    }

    @Test
    void declaredRemovalDropsTheData() {

        assertReads(
                holding(new LostSale(0))
                        .withBean(HistorySettings.class, ReplicationTestSupport.discarding("LostSale.cents")),
                store(new Sale(5)),
                new LostSale(0));
    }

    @Test
    void rollbackDropsNewFieldsThatWereNeverSet() {
        Stored grown = store(new GrownSale(5, 0, null, List.of()));

        holding(new Sale(5)).run(context -> {
            context.getBean(SingleMemberNode.class).restore(grown.snapshot());
            assertThat(held(context)).isEqualTo(List.of(new Sale(5)));
        });
    }

    @Test
    void ambiguousNameFailsTheStart() {
        holding(Ambiguous.GO)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("two constants as 'GREEN'"));
    }

    private static void assertReads(ApplicationContextRunner version, Stored stored, Object expected) {
        version.run(context -> {
            context.getBean(SingleMemberNode.class).restore(stored.snapshot());
            assertThat(held(context)).usingRecursiveComparison().isEqualTo(List.of(expected));
        });
        version.run(context -> {
            context.getBean(ReplicatedStateMachine.class).apply(stored.entry());
            assertThat(held(context)).usingRecursiveComparison().isEqualTo(List.of(expected));
        });
    }

    private static List<?> held(ApplicationContext context) {
        return ((Holder<?>) Proxies.target(context.getBean(Holder.class))).values;
    }

    @SuppressWarnings("unchecked")
    private static Stored store(Object value) {
        AtomicReference<Stored> stored = new AtomicReference<>();
        holding(value).run(context -> {
            context.getBean(Holder.class).put(value);
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            stored.set(new Stored(
                    node.writeSnapshot(),
                    node.committed().get(0),
                    TestParts.build(context.getBean(ReplicatedBeans.class))
                            .names()
                            .headMap("state")));
        });
        return stored.get();
    }

    /** An application whose bean holds values of the same class as the example. */
    private static ApplicationContextRunner holding(Object example) {
        return context()
                .withBean(
                        "holder", ClassUtils.resolveClassName(example.getClass().getName() + "Holder", null));
    }

    abstract static class Holder<T> {
        @ReplicatedState
        final List<T> values = new ArrayList<>();

        @ReplicatedCommand("holder.put")
        public void put(T value) {
            values.add(value);
        }
    }

    record Sale(long cents) {}

    record LostSale(long price) {}

    record KeptSale(@Formerly("cents") long price) {}

    record BoxedSale(Long cents) {}

    record KeptBoxedSale(@Formerly("cents") Long price) {}

    record GrownSale(long cents, int discount, @Nullable String channel, List<String> tags) {}

    record Order(List<String> lines) {}

    record LostOrder(List<String> items) {}

    record KeptOrder(@Formerly("lines") List<String> items) {}

    static class Quota {
        final int left;

        Quota(int left) {
            this.left = left;
        }
    }

    static class LostQuota {
        int remaining = 100;
    }

    static class KeptQuota {
        @Formerly("left")
        final int remaining;

        KeptQuota(int remaining) {
            this.remaining = remaining;
        }
    }

    enum Light {
        RED,
        GREEN
    }

    enum LostLight {
        RED,
        GO
    }

    enum KeptLight {
        RED,
        @Formerly("GREEN")
        GO
    }

    enum Ambiguous {
        GREEN,
        @Formerly("GREEN")
        GO
    }

    record Lights(Map<Light, Integer> counts) {}

    record LostLights(Map<LostLight, Integer> counts) {}

    record KeptLights(Map<KeptLight, Integer> counts) {}

    static class SaleHolder extends Holder<Sale> {}

    static class LostSaleHolder extends Holder<LostSale> {}

    static class KeptSaleHolder extends Holder<KeptSale> {}

    static class BoxedSaleHolder extends Holder<BoxedSale> {}

    static class KeptBoxedSaleHolder extends Holder<KeptBoxedSale> {}

    static class GrownSaleHolder extends Holder<GrownSale> {}

    static class OrderHolder extends Holder<Order> {}

    static class LostOrderHolder extends Holder<LostOrder> {}

    static class KeptOrderHolder extends Holder<KeptOrder> {}

    static class QuotaHolder extends Holder<Quota> {}

    static class LostQuotaHolder extends Holder<LostQuota> {}

    static class KeptQuotaHolder extends Holder<KeptQuota> {}

    static class LightHolder extends Holder<Light> {}

    static class LostLightHolder extends Holder<LostLight> {}

    static class KeptLightHolder extends Holder<KeptLight> {}

    static class AmbiguousHolder extends Holder<Ambiguous> {}

    static class LightsHolder extends Holder<Lights> {}

    static class LostLightsHolder extends Holder<LostLights> {}

    static class KeptLightsHolder extends Holder<KeptLights> {}
}
