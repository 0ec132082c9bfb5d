package io.raftify.replication.encoding.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.core.ResolvableType.forClass;
import static org.springframework.core.ResolvableType.forClassWithGenerics;

import io.raftify.annotation.Formerly;
import io.raftify.replication.encoding.SupportedValues;
import io.raftify.replication.encoding.SupportedValues.Supported;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Month;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;

/** Compares each direct result with that of Jackson. */
@NullMarked
class DirectValuesTests {

    private static final CborFormat CBOR = new CborFormat().forState().withBoundedNumbers();
    private static final long SEED = Long.getLong("raftify.test.seed", 1);
    private static final int ROUNDS = Integer.getInteger("raftify.test.round-count", 500);

    enum Status {
        OPEN,
        @Formerly("SENT")
        SHIPPED {
            @Override
            public String toString() {
                return "on its way";
            }
        }
    }

    sealed interface Position {}

    record Line(int quantity, @Formerly("name") String title, BigDecimal price) implements Position {}

    record Order(
            UUID id,
            long customer,
            boolean paid,
            @Nullable Integer carrier,
            Status status,
            Instant placed,
            LocalDate due,
            LocalDateTime seen,
            @Nullable Line gift,
            List<Line> lines) {
        Order {
            lines = List.copyOf(lines);
        }
    }

    record Box<T>(@Nullable T content) {}

    record Chain(@Nullable Chain next) {}

    record Positive(int content) {
        Positive {
            if (content <= 0) {
                throw new IllegalArgumentException("not positive");
            }
        }
    }

    record WithFee(int content) {
        WithFee {
            content++;
        }
    }

    private record Compared(DirectValues direct, ObjectWriter writer, ObjectReader reader) {

        Compared(ResolvableType type) {
            this(new DirectValues(CBOR, type, DirectValues.Omitted.NONE), CBOR.writer(type), CBOR.reader(type));
        }

        static Compared boxOf(Class<?> content) {
            return new Compared(forClassWithGenerics(Box.class, content));
        }

        /** Whether the value is both written and read directly. */
        boolean handles(Object value) {
            byte[] written = direct.write(value);
            if (written == null) {
                return false;
            }
            assertThat(written).as("%s", value).isEqualTo(writer.writeValueAsBytes(value));
            return reads(written);
        }

        boolean reads(byte[] bytes) {
            Object read = direct.read(bytes);
            if (read != null) {
                assertThat(read).isEqualTo(reader.readValue(bytes));
            }
            return read != null;
        }
    }

    private final Random random = new Random(SEED);

    @Test
    void randomRecordsHaveTheSameBytesAndValues() {
        System.out.println("-Draftify.test.seed=" + SEED);
        Compared orders = new Compared(forClass(Order.class));
        for (int round = 0; round < ROUNDS; round++) {
            assertThat(orders.handles(order(random.nextInt(30)))).isTrue();
        }
    }

    @Test
    void damagedBytesAreReadAlikeOrLeftToJackson() {
        System.out.println("-Draftify.test.seed=" + SEED);
        Compared orders = new Compared(forClass(Order.class));
        List<Boolean> answers = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            byte[] bytes = orders.writer().writeValueAsBytes(order(1));
            assertThat(orders.reads(Arrays.copyOf(bytes, random.nextInt(bytes.length))))
                    .isFalse();
            assertThat(orders.reads(Arrays.copyOf(bytes, bytes.length + 1))).isFalse();
            for (int attempt = 0; attempt < 20; attempt++) {
                byte[] damaged = bytes.clone();
                damaged[random.nextInt(bytes.length)] = (byte) random.nextInt();
                answers.add(orders.reads(damaged));
            }
        }
        assertThat(answers).contains(true, false);
    }

    @Test
    void numbersAroundEachPowerOfTwoHaveTheSameBytes() {
        Compared ints = Compared.boxOf(Integer.class);
        Compared longs = Compared.boxOf(Long.class);
        Compared decimals = Compared.boxOf(BigDecimal.class);
        for (int bits = 0; bits <= Long.SIZE; bits++) {
            BigInteger power = BigInteger.ONE.shiftLeft(bits);
            for (BigInteger number : List.of(power, power.subtract(BigInteger.ONE), power.negate(), power.not())) {
                assertThat(ints.handles(new Box<>(number.intValue()))).isTrue();
                assertThat(longs.handles(new Box<>(number.longValue()))).isTrue();
                assertThat(ints.reads(longs.writer().writeValueAsBytes(new Box<>(number.longValue()))))
                        .isEqualTo(number.longValue() == number.intValue());
                assertThat(decimals.handles(new Box<>(new BigDecimal(number, 2))))
                        .isEqualTo(number.bitLength() < Long.SIZE);
            }
        }
    }

    @Test
    void textsAndListsOfEachLengthHaveTheSameBytes() {
        Compared texts = Compared.boxOf(String.class);
        Compared lists = new Compared(forClassWithGenerics(Box.class, forClassWithGenerics(List.class, String.class)));
        for (int length :
                new int[] {0, 1, 2, 7, 8, 11, 12, 23, 24, 85, 86, 127, 128, 255, 256, 1_500, 3_000, 4_000, 65_536}) {
            for (String unit : List.of("a", "é", "€", "😀")) {
                String text = unit.repeat(length);
                assertThat(texts.handles(new Box<>(text))).isEqualTo(text.length() <= 3_000);
            }
            assertThat(lists.handles(new Box<>(List.copyOf(Collections.nCopies(length, "a")))))
                    .isTrue();
        }
        assertThat(texts.handles(new Box<>("\ud800"))).isFalse();
        assertThat(lists.handles(new Box<>(List.copyOf(Collections.nCopies(2_000, "a".repeat(1_000))))))
                .isFalse();
    }

    @Test
    @Tag("extended")
    void edgeValuesOfAllSupportedTypesAreHandledAlikeOrLeftToJackson() {
        List<Boolean> answers = new ArrayList<>();
        for (Supported supported : SupportedValues.all()) {
            Class<?> raw = supported.type().toClass();
            ResolvableType type =
                    raw.isPrimitive() ? forClass(ClassUtils.resolvePrimitiveIfNecessary(raw)) : supported.type();
            Compared boxes = new Compared(forClassWithGenerics(Box.class, type));
            answers.add(boxes.handles(new Box<>(null)));
            for (Object value : supported.values()) {
                answers.add(boxes.handles(new Box<>(value)));
                answers.add(boxes.reads(boxes.writer().writeValueAsBytes(new Box<>(value))));
            }
        }
        assertThat(answers).contains(true, false);
    }

    @Test
    @SuppressWarnings("ReferenceEquality")
    void twoReadsShareTheSameObjectsAsWithJackson() {
        for (Object value : List.of(
                "",
                "a",
                1,
                1_000,
                1L,
                1_000L,
                true,
                BigDecimal.ONE,
                new BigDecimal("0.00"),
                new BigDecimal("1.5"),
                Instant.EPOCH,
                LocalDate.EPOCH,
                new UUID(0, 0))) {
            Compared boxes = Compared.boxOf(value.getClass());
            byte[] bytes = boxes.writer().writeValueAsBytes(new Box<>(value));
            Object first = contentOf(boxes.reader().readValue(bytes));

            assertThat(contentOf(boxes.direct().read(bytes)) == first)
                    .as("'%s'", value)
                    .isEqualTo(contentOf(boxes.reader().readValue(bytes)) == first);
        }
    }

    private static @Nullable Object contentOf(@Nullable Object box) {
        return ((Box<?>) Objects.requireNonNull(box)).content();
    }

    @Test
    void whatAConstructorRejectsOrChangesIsLeftToJackson() {
        ObjectWriter boxes = Compared.boxOf(Integer.class).writer();
        Compared positive = new Compared(forClass(Positive.class));

        assertThat(positive.reads(boxes.writeValueAsBytes(new Box<>(1)))).isTrue();
        assertThat(positive.reads(boxes.writeValueAsBytes(new Box<>(0)))).isFalse();
        assertThat(positive.reads(boxes.writeValueAsBytes(new Box<>(null)))).isFalse();
        assertThat(new Compared(forClass(WithFee.class)).reads(boxes.writeValueAsBytes(new Box<>(1))))
                .isFalse();
    }

    @Test
    void otherTypesAndClassesAreLeftToJackson() {
        assertThat(Compared.boxOf(Line.class).handles(new Box<>(line()))).isTrue();
        assertThat(Compared.boxOf(Position.class).handles(new Box<>(line()))).isFalse();
        assertThat(Compared.boxOf(Line.class).handles(new Box<>("line"))).isFalse();
        assertThat(Compared.boxOf(Long.class).handles(new Box<>(1))).isFalse();
        assertThat(Compared.boxOf(Status.class).handles(new Box<>(Month.MAY))).isFalse();
        assertThat(new Compared(forClass(Chain.class)).handles(new Chain(null))).isFalse();
    }

    private Order order(int lines) {
        int nanos = random.nextInt(1_000_000_000);
        LocalDateTime time = LocalDateTime.ofEpochSecond(
                random.nextInt(), nanos - nanos % (int) Math.pow(10, random.nextInt(10)), ZoneOffset.UTC);
        return new Order(
                new UUID(number(), number()),
                number(),
                random.nextBoolean(),
                random.nextBoolean() ? null : (int) number(),
                random.nextBoolean() ? Status.OPEN : Status.SHIPPED,
                time.toInstant(ZoneOffset.UTC),
                time.toLocalDate(),
                time,
                random.nextBoolean() ? null : line(),
                Stream.generate(this::line).limit(lines).toList());
    }

    private Line line() {
        int[] alphabet = {'a', ' ', 0, 0xe9, 0xfffd, 0x1f600};
        int[] points = random.ints(random.nextInt(30), 0, alphabet.length)
                .map(index -> alphabet[index])
                .toArray();
        return new Line(
                (int) number(),
                new String(points, 0, points.length),
                BigDecimal.valueOf(number(), random.nextInt(-100, 101)));
    }

    private long number() {
        return random.nextLong() >> random.nextInt(Long.SIZE);
    }
}
