package io.raftify.replication.encoding.change;

import static io.raftify.replication.ReplicationTestSupport.committed;
import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.ByteString;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.internal.FormatFeature;
import io.raftify.node.UnsupportedEntryException;
import io.raftify.replication.CommandUpcaster;
import io.raftify.replication.ReplicatedStateMachine;
import io.raftify.replication.TypePositions.Box;
import io.raftify.replication.TypePositions.Cell;
import io.raftify.replication.TypePositions.Position;
import io.raftify.replication.TypePositions.Refused;
import io.raftify.replication.TypePositions.TransientCell;
import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.encoding.containers.ContainerKind;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.outcome.ExceptionFields;
import io.raftify.replication.support.Proxies;
import io.raftify.testnode.SingleMemberNode;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.core.ResolvableType;
import tools.jackson.databind.node.ArrayNode;

/** Type changes that involve more than one value. */
@NullMarked
class StructureChangeTests {

    private static final UUID ID = UUID.fromString("550e8400-e29b-41d4-a716-446655440000");

    private static ResolvableType type(Class<?>... nested) {
        ResolvableType type = ResolvableType.forClass(nested[nested.length - 1]);
        for (int i = nested.length - 2; i >= 0; i--) {
            type = ResolvableType.forClassWithGenerics(nested[i], type);
        }
        return type;
    }

    private static @Nullable Object convert(Object value, ResolvableType from, ResolvableType to) throws Refused {
        return Position.FIELD.declare(to).read(Position.FIELD.declare(from).write(value));
    }

    private static void assertRefused(Object value, ResolvableType from, ResolvableType to, String reason) {
        assertThatExceptionOfType(Refused.class)
                .isThrownBy(() -> convert(value, from, to))
                .withMessageContainingAll("'subject' of bean 'bean'", reason);
    }

    private static <T> Cell<T> cell(T value) {
        Cell<T> cell = new Cell<>();
        cell.value = value;
        return cell;
    }

    @Test
    void refusalNamesTheComponentButNotItsValue() {
        assertThatExceptionOfType(Refused.class)
                .isThrownBy(() -> convert(new Box<>(ID), type(Box.class, UUID.class), type(Box.class, String.class)))
                .withMessageContaining("Box.value was stored as a UUID or bytes that java.lang.String would not keep")
                .withMessageNotContainingAny("550e", "VQ6E");
    }

    @Test
    void refusalNamesTheFieldOfAClass() {
        assertRefused(
                cell(ID), type(Cell.class, UUID.class), type(Cell.class, String.class), "Cell.value does not fit");
        assertRefused(
                cell(1L << 40),
                type(Cell.class, Long.class),
                type(Cell.class, Integer.class),
                "Cell.value does not fit");
    }

    @Test
    void optionalKeepsAClassThatBecomesARecord() throws Refused {
        assertThat(convert(
                        Optional.of(cell("tea")),
                        type(Optional.class, Cell.class, String.class),
                        type(Optional.class, Box.class, String.class)))
                .isEqualTo(Optional.of(new Box<>("tea")));
    }

    @Test
    void optionalElementDoesNotStayInAListOfAnotherType() {
        assertRefused(
                new ArrayList<>(List.of(Optional.of(cell("tea")))),
                type(List.class, Optional.class, Cell.class, String.class),
                type(List.class, Cell.class, String.class),
                "written as an Optional");
    }

    static final class Fixed {

        final @Nullable String value;

        Fixed() {
            value = null;
        }
    }

    @Test
    void recordBecomesAClassOnlyIfThatTakesItsComponents() throws Refused {
        ResolvableType box = type(Box.class, String.class);

        assertThat(convert(new Box<>("tea"), box, type(Fixed.class))).hasFieldOrPropertyWithValue("value", "tea");
        assertThatExceptionOfType(Refused.class)
                .isThrownBy(() -> convert(new Box<>("tea"), box, type(TransientCell.class, String.class)))
                .withMessageContaining("loses a field");
    }

    record Rounded(BigDecimal value, String currency) {
        Rounded {
            value = value.setScale(1, RoundingMode.DOWN);
            currency = Objects.requireNonNullElse(currency, "EUR");
        }
    }

    @Test
    void editedConstructorStillRunsOnConvertedComponents() throws Refused {
        assertThat(convert(new Box<>(1.5), type(Box.class, Double.class), type(Rounded.class)))
                .isEqualTo(new Rounded(new BigDecimal("1.5"), "EUR"));
        assertThatExceptionOfType(Refused.class)
                .isThrownBy(() -> convert(new Box<>(1.25), type(Box.class, Double.class), type(Rounded.class)))
                .withMessageContaining("Rounded.value");
    }

    @Test
    void zonedTimeSurvivesAChangeOfItsZonesRules() throws Refused {
        assertThat(convert("2026-07-01T12:00:00+05:00[Asia/Tokyo]", type(String.class), type(ZonedDateTime.class)))
                .isEqualTo(Instant.parse("2026-07-01T07:00:00Z").atZone(ZoneId.of("Asia/Tokyo")));
    }

    @Test
    void containersOfTheFirstSnapshotFormatAreCheckedToo() {
        CborFormat format = new CborFormat();
        Conversions conversions = Conversions.ofFormerState(format.forFormerState());
        byte[] list = format.mapper().writeValueAsBytes(List.of(ContainerKind.ARRAY_LIST.number(), List.of(ID, ID)));
        byte[] pairs = format.mapper().writeValueAsBytes(List.of(ContainerKind.HASH_MAP.number(), List.of(ID, 7)));
        byte[] named = format.mapper().writeValueAsBytes(List.of(ContainerKind.HASH_MAP.number(), Map.of("07", 7)));

        assertThat(conversions.to(type(List.class, UUID.class)).read(list)).isEqualTo(List.of(ID, ID));
        assertThat(conversions.to(mapFrom(UUID.class)).read(pairs)).isEqualTo(Map.of(ID, 7L));
        assertThat(conversions.to(mapFrom(String.class)).read(named)).isEqualTo(Map.of("07", 7L));
        Map.of(
                        type(List.class, String.class), list,
                        type(Set.class, UUID.class), list,
                        mapFrom(String.class), pairs,
                        mapFrom(Long.class), named)
                .forEach((type, stored) -> assertThatExceptionOfType(UnfitValueException.class)
                        .isThrownBy(() -> conversions.to(type).read(stored)));
    }

    private static ResolvableType mapFrom(Class<?> key) {
        return ResolvableType.forClassWithGenerics(Map.class, key, Long.class);
    }

    static final class Two<A, B> {

        @Nullable A first;

        @Nullable B second;
    }

    static final class Second<B> {

        @Nullable B second;
    }

    private static Two<Object, Object> twice(Object value) {
        Two<Object, Object> two = new Two<>();
        two.first = value;
        two.second = value;
        return two;
    }

    private static ResolvableType two(ResolvableType first, ResolvableType second) {
        return ResolvableType.forClassWithGenerics(Two.class, first, second);
    }

    @Test
    void sharedObjectIsNotReadAsTwoTypes() throws Refused {
        for (Object shared : List.of(new ArrayList<>(List.of(7)), cell(7))) {
            Class<?> holder = shared instanceof List ? List.class : Cell.class;
            ResolvableType narrow = type(holder, Integer.class);
            ResolvableType wide = type(holder, Long.class);

            assertRefused(twice(shared), two(narrow, narrow), two(narrow, wide), "change both");
            assertThat(convert(twice(shared), two(narrow, narrow), two(wide, wide)))
                    .isInstanceOfSatisfying(
                            Two.class, read -> assertThat(read.first).isSameAs(read.second));
        }
    }

    @Test
    void emptyListOfTheJdkIsNotLostWithAnotherFieldThatHeldIt() throws Refused {
        ResolvableType names = type(List.class, String.class);

        assertThat(convert(twice(List.of()), two(names, names), two(names, type(Set.class, String.class))))
                .hasFieldOrPropertyWithValue("second", Set.of());
        assertThat(convert(twice(List.of()), two(names, names), type(Second.class, List.class, String.class)))
                .hasFieldOrPropertyWithValue("second", List.of());
    }

    static class Listed {

        @ReplicatedState
        final List<BigDecimal> prices = new ArrayList<>(List.of(new BigDecimal("1.0"), new BigDecimal("1.00")));

        @ReplicatedCommand("clear")
        public void clear() {
            prices.clear();
        }
    }

    static class Hashed {

        @ReplicatedState
        final Set<BigDecimal> prices = new HashSet<>();

        @ReplicatedCommand("clear")
        public void clear() {
            prices.clear();
        }
    }

    static class Sorted {

        @ReplicatedState
        final SortedSet<BigDecimal> prices = new TreeSet<>(List.of(BigDecimal.TEN));

        @ReplicatedCommand("clear")
        public void clear() {
            prices.clear();
        }
    }

    @Test
    void mergedElementsAreRefusedBeforeAnythingIsRestored() {
        context().withBean("bean", Listed.class).run(before -> {
            byte[] snapshot = before.getBean(SingleMemberNode.class).writeSnapshot();
            context().withBean("bean", Hashed.class).run(after -> {
                after.getBean(SingleMemberNode.class).restore(snapshot);
                assertThat(((Hashed) Proxies.target(after.getBean(Hashed.class))).prices)
                        .hasSize(2);
            });
            context().withBean("bean", Sorted.class).run(after -> {
                assertThatExceptionOfType(IOException.class)
                        .isThrownBy(() -> after.getBean(SingleMemberNode.class).restore(snapshot))
                        .withMessageContainingAll("'prices'", "2 stored values would become 1");
                assertThat(((Sorted) Proxies.target(after.getBean(Sorted.class))).prices)
                        .containsExactly(BigDecimal.TEN);
            });
        });
    }

    static final class UnknownUuid extends Exception {

        private static final long serialVersionUID = 1L;
        final UUID id = UUID.fromString(ID.toString());
    }

    static final class UnknownText extends Exception {

        private static final long serialVersionUID = 1L;
        final String id = ID.toString();
    }

    @Test
    void recordedExceptionIsNotRebuiltWithAChangedField() {
        Map<String, ByteString> recorded = ExceptionFields.write(new UnknownUuid(), FormatFeature.highestLevel());

        assertThat(ExceptionFields.create(UnknownUuid.class, null, null, recorded))
                .hasFieldOrPropertyWithValue("id", ID);
        assertThat(ExceptionFields.create(UnknownText.class, null, null, recorded))
                .isNull();
    }

    static class ByUuid {

        @ReplicatedState
        String opened = "";

        @ReplicatedCommand("open")
        public void open(UUID id, @Nullable Integer limit) {}
    }

    static class ByText {

        @ReplicatedState
        String opened = "";

        @ReplicatedCommand("open")
        public void open(String id, @Nullable Integer limit) {
            opened = id;
        }
    }

    static class NextVersion {

        @ReplicatedState
        String opened = "";

        @ReplicatedCommand(value = "open", version = 2)
        public void open(String id, int limit, long fee, Instant since) {
            opened = id + " " + limit + " " + fee + " " + since;
        }
    }

    private static void withEntry(@Nullable Integer limit, Consumer<byte[]> test) {
        context().withBean("bean", ByUuid.class).run(context -> {
            context.getBean(ByUuid.class).open(ID, limit);
            test.accept(context.getBean(SingleMemberNode.class).entries().get(0));
        });
    }

    @Test
    void entryParksIfAnArgumentsNewTypeWouldChangeIt() {
        withEntry(
                5,
                entry -> context().withBean("bean", ByText.class).run(context -> {
                    assertThatExceptionOfType(UnsupportedEntryException.class)
                            .isThrownBy(() -> context.getBean(ReplicatedStateMachine.class)
                                    .apply(committed(1, entry)))
                            .withMessageContainingAll(
                                    "Argument 1 of command 'open'", "a UUID or bytes", "CommandUpcaster");
                    assertThat(((ByText) Proxies.target(context.getBean(ByText.class))).opened)
                            .isEmpty();
                }));
    }

    private static ArrayNode uuidToText(ArrayNode arguments) {
        ByteBuffer bytes = ByteBuffer.wrap(arguments.get(0).binaryValue());
        return arguments.set(0, new UUID(bytes.getLong(), bytes.getLong()).toString());
    }

    /** Returns the state, or why the member parks. */
    private static String upcast(@Nullable Integer limit, UnaryOperator<ArrayNode> step) {
        String[] result = new String[1];
        withEntry(
                limit,
                entry -> context()
                        .withBean("bean", NextVersion.class)
                        .withBean(
                                CommandUpcaster.class,
                                () -> new CommandUpcaster(
                                        "open",
                                        1,
                                        arguments ->
                                                step.apply(arguments).addNull().add(60)))
                        .run(context -> {
                            try {
                                context.getBean(ReplicatedStateMachine.class).apply(committed(1, entry));
                                result[0] = ((NextVersion) Proxies.target(context.getBean(NextVersion.class))).opened;
                            } catch (UnsupportedEntryException parked) {
                                result[0] = String.valueOf(parked.getMessage());
                            }
                        }));
        return result[0];
    }

    @Test
    void upcastEntryIsCheckedExceptForWhatTheUpcasterSupplies() {
        assertThat(upcast(5, StructureChangeTests::uuidToText)).isEqualTo(ID + " 5 0 1970-01-01T00:01:00Z");
        assertThat(upcast(5, unchanged -> unchanged)).contains("Argument 1", "a UUID or bytes");
        assertThat(upcast(null, StructureChangeTests::uuidToText)).contains("Argument 2", "a null");
    }
}
