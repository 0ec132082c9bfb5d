package io.raftify.replication.encoding.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.core.ResolvableType.forClass;
import static org.springframework.core.ResolvableType.forClassWithGenerics;

import io.raftify.annotation.Added;
import io.raftify.replication.encoding.format.DirectValues.Omitted;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.core.ResolvableType;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.ObjectReader;

/** Members of earlier releases use Jackson for the same entries, results and hashes, so both ways must agree. */
@NullMarked
class DirectArgumentsTests {

    private static final long SEED = Long.getLong("raftify.test.seed", 1);

    private static final CborFormat PLAIN = new CborFormat();
    private static final CborFormat OF_ARGUMENTS = PLAIN.forArguments();
    private static final CborFormat HASHED = PLAIN.forEquality();
    private static final CborFormat HASHED_WITHOUT_NULLS =
            PLAIN.withoutAbsentFields().forEquality();

    enum Unit {
        PIECE,
        BOX
    }

    record Line(
            int item,
            @Nullable String title,
            BigDecimal price,
            Unit unit,
            @Added @Nullable Long batch) {}

    record Order(
            @Nullable Instant placed,
            LocalDate due,
            LocalDateTime seen,
            @Nullable Line gift,
            List<Line> lines) {}

    private static final List<ResolvableType> TYPES = List.of(
            forClass(UUID.class),
            forClass(String.class),
            forClass(long.class),
            forClass(Integer.class),
            forClass(boolean.class),
            forClass(BigDecimal.class),
            forClass(Instant.class),
            forClass(Unit.class),
            forClass(Order.class),
            forClassWithGenerics(List.class, Line.class));

    private final Random random = new Random(SEED);
    private final DirectArguments direct = argumentsOf(TYPES);

    @BeforeEach
    void printSeed() {
        System.out.println("-Draftify.test.seed=" + SEED);
    }

    @Test
    void randomCallsHaveTheSameBytesAndValues() {
        for (int round = 0; round < 300; round++) {
            Object[] arguments = arguments();
            byte[] payload = writtenByJackson(arguments);

            assertThat(direct.write(arguments)).isEqualTo(payload);
            assertThat(direct.read(payload)).isEqualTo(readByJackson(payload)).isEqualTo(arguments);
        }
    }

    @Test
    void payloadHoldsTheBytesThatAKeyHashes() {
        for (int round = 0; round < 300; round++) {
            Object[] arguments = arguments();
            ByteArrayOutputStream hashed = new ByteArrayOutputStream();
            for (int i = 0; i < arguments.length; i++) {
                hashed.writeBytes(HASHED.writer(TYPES.get(i)).writeValueAsBytes(arguments[i]));
            }
            byte[] payload = Objects.requireNonNull(direct.write(arguments));

            assertThat(Arrays.copyOfRange(payload, DirectArguments.HEAD_BYTES, payload.length))
                    .isEqualTo(hashed.toByteArray());
        }
    }

    @Test
    void singleValuesHaveTheSameBytesInEachFormat() {
        assertSameBytes(PLAIN, Omitted.NONE);
        assertSameBytes(PLAIN.forState(), Omitted.NONE);
        assertSameBytes(HASHED, Omitted.NONE);
        assertSameBytes(HASHED_WITHOUT_NULLS, Omitted.ALL);
    }

    private void assertSameBytes(CborFormat format, Omitted omitted) {
        List<DirectValues> writers = TYPES.stream()
                .map(type -> new DirectValues(format, type, omitted))
                .toList();
        for (int round = 0; round < 200; round++) {
            Object[] values = arguments();
            for (int i = 0; i < values.length; i++) {
                assertThat(writers.get(i).write(values[i]))
                        .as("%s", values[i])
                        .isEqualTo(format.writer(TYPES.get(i)).writeValueAsBytes(values[i]));
            }
        }
    }

    @Test
    void changedPayloadsAreReadAlikeOrLeftToJackson() {
        List<Boolean> answers = new ArrayList<>();
        for (int round = 0; round < 200; round++) {
            byte[] payload = writtenByJackson(arguments());
            assertThat(direct.read(Arrays.copyOf(payload, random.nextInt(payload.length))))
                    .isNull();
            assertThat(direct.read(Arrays.copyOf(payload, payload.length + 1))).isNull();
            for (int attempt = 0; attempt < 30; attempt++) {
                byte[] changed = payload.clone();
                changed[random.nextInt(changed.length)] = (byte) (random.nextBoolean() ? random.nextInt() : '0');
                Object[] read = direct.read(changed);
                answers.add(read != null);
                if (read != null) {
                    assertThat(read).isEqualTo(readByJackson(changed));
                }
            }
        }
        assertThat(answers).contains(true, false);
    }

    @Test
    void anyBytesOfAScalarAreReadAlikeOrLeftToJackson() {
        for (Class<?> type :
                List.of(int.class, Integer.class, long.class, Long.class, boolean.class, Boolean.class, String.class)) {
            DirectValues values = new DirectValues(PLAIN, forClass(type), Omitted.NONE);
            ObjectReader jackson = PLAIN.reader(forClass(type));
            int accepted = 0;
            for (int i = 0; i < 256 * 100; i++) {
                byte[] bytes = new byte[1 + random.nextInt(10)];
                for (int at = 1; at < bytes.length; at++) {
                    bytes[at] = (byte) (random.nextBoolean() ? random.nextInt(4) : random.nextInt());
                }
                bytes[0] = (byte) i;
                Object value = values.read(bytes);
                if (value != null) {
                    accepted++;
                    Object expected = jackson.readValue(bytes);
                    assertThat(value).as(HexFormat.of().formatHex(bytes)).isEqualTo(expected);
                }
            }
            assertThat(accepted).as("values of %s", type).isPositive();
        }
    }

    @Test
    void surrogatesThatAreEncodedAsTwoHalvesAreWrittenAsOneCharacter() {
        DirectArguments texts = argumentsOf(List.of(forClass(String.class)));
        Object[] read = Objects.requireNonNull(texts.read(HexFormat.of().parseHex("8166eda0bdedb880")));

        assertThat(read).containsExactly("😀");
        assertThat(texts.write(read)).isEqualTo(HexFormat.of().parseHex("8164f09f9880"));
    }

    @Test
    void otherTypesAndNullArgumentsAreLeftToJackson() {
        byte[] call = HexFormat.of().parseHex("83626b311903e8f5");
        List<ResolvableType> types = List.of(forClass(String.class), forClass(long.class), forClass(boolean.class));

        assertThat(argumentsOf(types).read(call)).containsExactly("k1", 1000L, true);
        assertThat(argumentsOf(types.subList(0, 2)).read(call)).isNull();
        assertThat(argumentsOf(List.of(forClass(String.class), forClass(short.class), forClass(boolean.class)))
                        .read(call))
                .isNull();
        assertThat(argumentsOf(types).write(new Object[] {null, 1L, true})).isNull();
        assertThat(argumentsOf(List.of(forClass(Object.class))).write(new Object[] {1}))
                .isNull();
    }

    private static DirectArguments argumentsOf(List<ResolvableType> types) {
        return new DirectArguments(types.stream()
                .map(type -> new DirectValues(PLAIN, type, Omitted.NONE))
                .toList());
    }

    private static byte[] writtenByJackson(Object[] arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (JsonGenerator generator = OF_ARGUMENTS.mapper().createGenerator(out)) {
            generator.writeStartArray(null, arguments.length);
            for (int i = 0; i < arguments.length; i++) {
                OF_ARGUMENTS.writer(TYPES.get(i)).writeValue(generator, arguments[i]);
            }
            generator.writeEndArray();
        }
        return out.toByteArray();
    }

    private static Object[] readByJackson(byte[] payload) {
        CborFormat.check(payload);
        Object[] arguments = new Object[TYPES.size()];
        try (JsonParser parser = PLAIN.mapper().createParser(payload)) {
            parser.nextToken();
            for (int i = 0; i < arguments.length; i++) {
                parser.nextToken();
                arguments[i] = PLAIN.reader(TYPES.get(i)).readValue(parser);
            }
        }
        return arguments;
    }

    private Object[] arguments() {
        return new Object[] {
            new UUID(number(), number()),
            text(),
            number(),
            (int) number(),
            random.nextBoolean(),
            decimal(),
            time().toInstant(ZoneOffset.UTC),
            unit(),
            new Order(
                    random.nextBoolean() ? null : time().toInstant(ZoneOffset.UTC),
                    time().toLocalDate(),
                    time(),
                    random.nextBoolean() ? null : line(),
                    lines()),
            lines()
        };
    }

    private List<Line> lines() {
        List<Line> lines = Stream.generate(this::line)
                .limit(random.nextInt(random.nextInt(10) == 0 ? 40 : 4))
                .toList();
        return random.nextBoolean() ? lines : new ArrayList<>(lines);
    }

    private Line line() {
        return new Line(
                (int) number(),
                random.nextBoolean() ? null : text(),
                decimal(),
                unit(),
                random.nextBoolean() ? null : number());
    }

    private Unit unit() {
        return random.nextBoolean() ? Unit.PIECE : Unit.BOX;
    }

    private LocalDateTime time() {
        int nanos = random.nextInt(1_000_000_000);
        return LocalDateTime.ofEpochSecond(
                random.nextInt(), nanos - nanos % (int) Math.pow(10, random.nextInt(10)), ZoneOffset.UTC);
    }

    private BigDecimal decimal() {
        return BigDecimal.valueOf(number(), random.nextInt(-100, 101));
    }

    /** Some texts are long enough to cross the end of Jackson's buffer. */
    private String text() {
        int[] alphabet = {'a', ' ', 0, 0xe9, 0xfffd, 0x1f600};
        int[] points = random.ints(random.nextInt(random.nextInt(10) == 0 ? 1_500 : 30), 0, alphabet.length)
                .map(index -> alphabet[index])
                .toArray();
        return new String(points, 0, points.length);
    }

    private long number() {
        return random.nextLong() >> random.nextInt(Long.SIZE);
    }
}
