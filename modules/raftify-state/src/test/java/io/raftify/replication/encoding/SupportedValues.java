package io.raftify.replication.encoding;

import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Currency;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/**
 * Every supported type with its edge values, for generated tests. {@code SupportedValuesTests} fails if the library supports a type
 * that is missing here. The first value of each type is an ordinary one. No value is {@code null}, and each call creates new ones.
 */
@NullMarked
public final class SupportedValues {

    private SupportedValues() {}

    /** A declared type and values of it. */
    public record Supported(ResolvableType type, List<Object> values) {

        public Class<?> raw() {
            return type.toClass();
        }

        @Override
        public String toString() {
            return type.toString().replaceAll("([a-z]+\\.)+(SupportedValues\\$)?", "");
        }
    }

    /** An enum with a constant body and a {@code toString} that is not the name. */
    public enum Level {
        LOW,
        HIGH {
            @Override
            public String toString() {
                return "very high";
            }
        }
    }

    /** An immutable record. */
    public record Money(long cents, String currency) {}

    /** An immutable class with the components of {@link Money}. */
    public static final class Fare {

        private final long cents;
        private final String currency;

        public Fare(long cents, String currency) {
            this.cents = cents;
            this.currency = currency;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Fare that && cents == that.cents && Objects.equals(currency, that.currency);
        }

        @Override
        public int hashCode() {
            return Objects.hash(cents, currency);
        }

        @Override
        public String toString() {
            return "Fare[" + cents + ", " + currency + "]";
        }
    }

    /** A class with final fields that keeps the array and the list that it is given. */
    public static final class Attachment {

        private final byte[] content;
        private final List<String> tags;

        public Attachment(byte[] content, List<String> tags) {
            this.content = content;
            this.tags = tags;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Attachment that
                    && Arrays.equals(content, that.content)
                    && Objects.equals(tags, that.tags);
        }

        @Override
        public int hashCode() {
            return Objects.hash(Arrays.hashCode(content), tags);
        }

        @Override
        public String toString() {
            return "Attachment[" + Arrays.toString(content) + ", " + tags + "]";
        }
    }

    /** A mutable class with private fields and no accessors. */
    public static final class Account {

        private long cents;
        private @Nullable String owner;

        Account() {}

        public Account(long cents, @Nullable String owner) {
            this.cents = cents;
            this.owner = owner;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Account that && cents == that.cents && Objects.equals(owner, that.owner);
        }

        @Override
        public int hashCode() {
            return Objects.hash(cents, owner);
        }

        @Override
        public String toString() {
            return "Account[" + cents + ", " + owner + "]";
        }
    }

    /** A sealed type whose subtypes are all immutable. */
    public sealed interface Payment {

        record Card(String number, long limit) implements Payment {}

        record Free() implements Payment {}

        enum Cash implements Payment {
            COINS,
            NOTES {}
        }
    }

    /** A sealed type that is recursive and has a mutable subtype. */
    public sealed interface Parcel {

        record Letter(int grams) implements Parcel {}

        record Bundle(List<Parcel> parts) implements Parcel {}
    }

    /** All of the following. */
    public static List<Supported> all() {
        return Stream.of(scalars(), primitives(), arrays(), composites(), sealed(), collections())
                .flatMap(List::stream)
                .toList();
    }

    /** The eight primitive types, with the values of their wrappers. */
    public static List<Supported> primitives() {
        return Stream.<Class<?>>of(
                        int.class,
                        long.class,
                        short.class,
                        byte.class,
                        char.class,
                        boolean.class,
                        float.class,
                        double.class)
                .map(type -> new Supported(
                        ResolvableType.forClass(type), valuesOf(ClassUtils.resolvePrimitiveIfNecessary(type))))
                .toList();
    }

    /** The values of one of the {@link #scalars()}. */
    public static List<Object> valuesOf(Class<?> scalar) {
        return scalars().stream()
                .filter(each -> each.raw() == scalar)
                .findFirst()
                .orElseThrow()
                .values();
    }

    /** Reference types without parts: text, wrappers, numbers, times and an enum. */
    public static List<Supported> scalars() {
        return Stream.of(texts(), numbers(), times()).flatMap(List::stream).toList();
    }

    private static List<Supported> texts() {
        return List.of(
                of(
                        String.class,
                        "tea",
                        "",
                        " padded ",
                        "null",
                        "true",
                        "7",
                        "007",
                        "1.10",
                        "NaN",
                        "LOW",
                        "2026-02-28",
                        "550E8400-E29B-41D4-A716-446655440000",
                        "\0\n\"\\\u2028\uFEFF\uFFFF",
                        "Grüße 😀",
                        "Hola😀".substring(0, 5),
                        "\uDE00\uD83D",
                        "é😀".repeat(3_000) + "\uD83D"),
                of(Character.class, 'a', ' ', '7', '\0', 'ß', '\uD83D', '\uDE00', Character.MAX_VALUE),
                of(Boolean.class, true, false),
                of(Level.class, Level.LOW, Level.HIGH),
                of(
                        UUID.class,
                        UUID.fromString("550e8400-e29b-41d4-a716-446655440000"),
                        new UUID(0, 0),
                        new UUID(-1, -1)),
                of(
                        URI.class,
                        URI.create("https://example.org/a?b=c#d"),
                        URI.create(""),
                        URI.create("../a%20b/%2f/ü"),
                        URI.create("HTTP://Example.ORG:80"),
                        URI.create("mailto:ann@example.org")),
                of(
                        Locale.class,
                        Locale.CANADA_FRENCH,
                        Locale.GERMAN,
                        Locale.ROOT,
                        Locale.forLanguageTag("zh-Hant-TW"),
                        Locale.forLanguageTag("sr-Latn"),
                        Locale.forLanguageTag("und-CH"),
                        Locale.forLanguageTag("und-Cyrl"),
                        Locale.forLanguageTag("de-CH-1996"),
                        Locale.forLanguageTag("sl-rozaj-biske"),
                        Locale.forLanguageTag("de-DE-u-co-phonebk"),
                        Locale.forLanguageTag("sr-Latn-RS-u-nu-latn-x-shop"),
                        Locale.forLanguageTag("x-private"),
                        Locale.forLanguageTag("ja-JP-u-ca-japanese-x-lvariant-JP"),
                        Locale.forLanguageTag("no-NO-x-lvariant-NY"),
                        illFormedLocale()),
                of(Currency.class, Currency.getInstance("EUR"), Currency.getInstance("XXX")));
    }

    /** A common mistake: the whole tag as the language. */
    @SuppressWarnings("deprecation")
    private static Locale illFormedLocale() {
        return new Locale("en_US");
    }

    private static List<Supported> numbers() {
        return List.of(
                of(Byte.class, (byte) 7, (byte) 0, (byte) -1, Byte.MIN_VALUE, Byte.MAX_VALUE),
                of(Short.class, (short) 7, (short) 0, (short) -1, (short) 200, Short.MIN_VALUE, Short.MAX_VALUE),
                of(Integer.class, 7, 0, 1, -1, 200, (1 << 24) + 1, Integer.MIN_VALUE, Integer.MAX_VALUE),
                of(Long.class, 7L, 0L, -1L, 1L << 31, (1L << 32) + 7, (1L << 53) + 1, Long.MIN_VALUE, Long.MAX_VALUE),
                of(
                        Float.class,
                        1.5f,
                        0f,
                        -0f,
                        7f,
                        0.1f,
                        Float.parseFloat("2.2e-44"),
                        // Rounds to another float if it is parsed as a double first.
                        Float.intBitsToFloat(0x15ae43fd),
                        Float.MIN_VALUE,
                        Float.MAX_VALUE,
                        Float.NaN,
                        Float.POSITIVE_INFINITY,
                        Float.NEGATIVE_INFINITY),
                of(
                        Double.class,
                        1.5,
                        0.0,
                        -0.0,
                        7.0,
                        0.1,
                        0.1 + 0.2,
                        Double.parseDouble("2e23"),
                        Double.MIN_VALUE,
                        Double.MAX_VALUE,
                        Double.NaN,
                        Double.POSITIVE_INFINITY,
                        Double.NEGATIVE_INFINITY),
                of(
                        BigInteger.class,
                        BigInteger.valueOf(7),
                        BigInteger.ZERO,
                        BigInteger.valueOf(-1),
                        BigInteger.TWO.pow(63),
                        BigInteger.TWO.pow(64).negate(),
                        BigInteger.TEN.pow(2_000).add(BigInteger.ONE)),
                of(
                        BigDecimal.class,
                        new BigDecimal("1.10"),
                        new BigDecimal("7"),
                        new BigDecimal("0.00"),
                        new BigDecimal("1E+3"),
                        new BigDecimal("-0.1000000000000000000000000001"),
                        new BigDecimal("-123456789012345678901234567890.5"),
                        new BigDecimal("1E-400"),
                        new BigDecimal("9E+400")),
                of(OptionalInt.class, OptionalInt.of(7), OptionalInt.empty(), OptionalInt.of(Integer.MIN_VALUE)),
                of(OptionalLong.class, OptionalLong.of(7), OptionalLong.empty(), OptionalLong.of(Long.MAX_VALUE)),
                of(
                        OptionalDouble.class,
                        OptionalDouble.of(1.5),
                        OptionalDouble.empty(),
                        OptionalDouble.of(-0.0),
                        OptionalDouble.of(Double.NaN),
                        OptionalDouble.of(Double.NEGATIVE_INFINITY)));
    }

    private static List<Supported> times() {
        LocalDateTime noon = LocalDateTime.of(2026, 2, 28, 12, 0);
        ZonedDateTime repeatedHour = ZonedDateTime.of(2026, 10, 25, 2, 30, 0, 0, ZoneId.of("Europe/Berlin"));
        ZoneOffset withSeconds = ZoneOffset.ofHoursMinutesSeconds(0, -19, -32);
        return List.of(
                of(
                        Instant.class,
                        Instant.parse("2026-11-23T01:02:03.123456789Z"),
                        Instant.EPOCH,
                        Instant.ofEpochSecond(-1, 1),
                        Instant.MIN,
                        Instant.MAX),
                of(
                        Duration.class,
                        Duration.ofMinutes(90),
                        Duration.ZERO,
                        Duration.ofNanos(-1),
                        Duration.ofMillis(-1_500),
                        Duration.ofSeconds(-60, 1),
                        Duration.ofSeconds(Long.MIN_VALUE),
                        Duration.ofSeconds(Long.MAX_VALUE, 999_999_999)),
                of(
                        Period.class,
                        Period.of(1, 2, 3),
                        Period.ZERO,
                        Period.ofDays(7),
                        Period.of(0, 14, -40),
                        Period.of(Integer.MIN_VALUE, Integer.MAX_VALUE, 0)),
                of(LocalDate.class, noon.toLocalDate(), LocalDate.of(0, 1, 1), LocalDate.MIN, LocalDate.MAX),
                of(LocalTime.class, LocalTime.of(1, 2, 3, 4), LocalTime.MIDNIGHT, LocalTime.MAX),
                of(LocalDateTime.class, noon, noon.plusNanos(1), LocalDateTime.MIN, LocalDateTime.MAX),
                of(
                        OffsetDateTime.class,
                        noon.atOffset(ZoneOffset.ofHours(5)),
                        noon.plusNanos(1).atOffset(ZoneOffset.UTC),
                        noon.atOffset(withSeconds),
                        OffsetDateTime.MIN,
                        OffsetDateTime.MAX),
                of(
                        OffsetTime.class,
                        OffsetTime.of(1, 2, 3, 4, ZoneOffset.ofHours(-3)),
                        OffsetTime.of(LocalTime.NOON, withSeconds),
                        OffsetTime.MIN,
                        OffsetTime.MAX),
                of(
                        ZonedDateTime.class,
                        noon.plusNanos(1).atZone(ZoneId.of("Asia/Tokyo")),
                        repeatedHour.withEarlierOffsetAtOverlap(),
                        repeatedHour.withLaterOffsetAtOverlap(),
                        noon.atZone(ZoneOffset.UTC),
                        noon.atZone(ZoneId.of("UTC")),
                        noon.atZone(ZoneId.of("GMT+02:00")),
                        noon.atZone(withSeconds),
                        noon.withYear(1880).atZone(ZoneId.of("Europe/Berlin")),
                        LocalDateTime.MIN.atZone(ZoneOffset.MAX),
                        LocalDateTime.MAX.atZone(ZoneOffset.MIN)),
                of(
                        Year.class,
                        Year.of(2026),
                        Year.of(0),
                        Year.of(-1),
                        Year.of(10_000),
                        Year.of(Year.MIN_VALUE),
                        Year.of(Year.MAX_VALUE)),
                of(
                        YearMonth.class,
                        YearMonth.of(2026, 11),
                        YearMonth.of(0, 1),
                        YearMonth.of(-1, 12),
                        YearMonth.of(10_000, 1),
                        YearMonth.of(Year.MIN_VALUE, 1),
                        YearMonth.of(Year.MAX_VALUE, 12)),
                of(MonthDay.class, MonthDay.of(12, 31), MonthDay.of(2, 29)),
                of(DayOfWeek.class, DayOfWeek.FRIDAY, DayOfWeek.MONDAY),
                of(
                        ZoneId.class,
                        ZoneId.of("Europe/Berlin"),
                        ZoneId.of("UTC"),
                        ZoneId.of("UTC+01:00"),
                        ZoneOffset.UTC,
                        withSeconds),
                of(ZoneOffset.class, ZoneOffset.ofHoursMinutes(5, 30), ZoneOffset.UTC, withSeconds, ZoneOffset.MIN));
    }

    /** An array of each primitive type and of strings: one with all edge values, and an empty one. */
    public static List<Supported> arrays() {
        return Stream.concat(primitives().stream(), Stream.of(texts().get(0)))
                .map(element -> {
                    Object full =
                            Array.newInstance(element.raw(), element.values().size());
                    for (int i = 0; i < element.values().size(); i++) {
                        Array.set(full, i, element.values().get(i));
                    }
                    return of(full.getClass(), full, Array.newInstance(element.raw(), 0));
                })
                .toList();
    }

    /** A record, three classes and an {@code Optional}. */
    public static List<Supported> composites() {
        return List.of(
                of(Money.class, new Money(700, "EUR"), new Money(Long.MIN_VALUE, "")),
                of(Fare.class, new Fare(700, "EUR"), new Fare(Long.MIN_VALUE, "")),
                of(
                        Attachment.class,
                        new Attachment(new byte[] {0, -1}, List.of("b", "a")),
                        new Attachment(new byte[0], List.of())),
                of(Account.class, new Account(700, "ann"), new Account(0, null)),
                of(generic(Optional.class, String.class), Optional.of("tea"), Optional.of(""), Optional.empty()));
    }

    /** Sealed types, with a value of each subtype. */
    public static List<Supported> sealed() {
        return List.of(
                of(
                        Payment.class,
                        new Payment.Card("4111", 700),
                        new Payment.Free(),
                        Payment.Cash.COINS,
                        Payment.Cash.NOTES),
                of(
                        Parcel.class,
                        new Parcel.Letter(20),
                        new Parcel.Bundle(List.of(new Parcel.Letter(7), new Parcel.Bundle(List.of())))));
    }

    /** Each collection and map type that is not an ordinary concrete class, with strings or enums in it. */
    public static List<Supported> collections() {
        List<String> unsorted = List.of("b", "", "a");
        Map<String, Long> entries = new LinkedHashMap<>();
        unsorted.forEach(key -> entries.put(key, (long) entries.size()));
        Map<String, @Nullable Long> withNull = new LinkedHashMap<>();
        withNull.put("a", null);
        return List.of(
                of(generic(Collection.class, String.class), new ArrayList<>(unsorted), new ArrayList<>()),
                of(
                        generic(List.class, String.class),
                        new ArrayList<>(unsorted),
                        new ArrayList<>(),
                        new ArrayList<>(Arrays.asList("a", null, "a"))),
                of(generic(Set.class, String.class), new LinkedHashSet<>(unsorted), new LinkedHashSet<>()),
                of(generic(SortedSet.class, String.class), new TreeSet<>(unsorted), new TreeSet<>()),
                of(generic(NavigableSet.class, String.class), new TreeSet<>(unsorted), new TreeSet<>()),
                of(generic(Queue.class, String.class), new ArrayDeque<>(unsorted), new ArrayDeque<>()),
                of(generic(Deque.class, String.class), new ArrayDeque<>(unsorted), new ArrayDeque<>()),
                of(generic(EnumSet.class, Level.class), EnumSet.allOf(Level.class), EnumSet.noneOf(Level.class)),
                of(generic(Map.class, String.class, Long.class), entries, new LinkedHashMap<>(), withNull),
                of(generic(SortedMap.class, String.class, Long.class), new TreeMap<>(entries), new TreeMap<>()),
                of(generic(NavigableMap.class, String.class, Long.class), new TreeMap<>(entries), new TreeMap<>()),
                of(
                        generic(ConcurrentMap.class, String.class, Long.class),
                        new ConcurrentHashMap<>(entries),
                        new ConcurrentHashMap<>()),
                of(
                        generic(EnumMap.class, Level.class, Long.class),
                        new EnumMap<>(Map.of(Level.HIGH, 1L)),
                        new EnumMap<>(Level.class)));
    }

    /**
     * Whether two values are the same in every respect that an application can observe. Unlike {@code equals}, this compares arrays
     * and queues by their elements, and URIs by their text.
     */
    public static boolean same(@Nullable Object one, @Nullable Object other) {
        return Objects.equals(comparable(one), comparable(other));
    }

    private static @Nullable Object comparable(@Nullable Object value) {
        if (value instanceof URI uri) {
            return List.of(URI.class, uri.toString());
        }
        if (value instanceof Optional<?> optional) {
            return Arrays.asList(Optional.class, comparable(optional.orElse(null)));
        }
        if (value instanceof Map<?, ?> map) {
            Map<@Nullable Object, @Nullable Object> entries = new LinkedHashMap<>();
            map.forEach((key, each) -> entries.put(comparable(key), comparable(each)));
            return entries;
        }
        if (value instanceof Collection<?> collection) {
            Collection<@Nullable Object> elements = value instanceof Set<?> ? new LinkedHashSet<>() : new ArrayList<>();
            collection.forEach(each -> elements.add(comparable(each)));
            return elements;
        }
        if (value != null && value.getClass().isArray()) {
            return List.of(
                    value.getClass(),
                    IntStream.range(0, Array.getLength(value))
                            .mapToObj(i -> comparable(Array.get(value, i)))
                            .toList());
        }
        return value;
    }

    private static ResolvableType generic(Class<?> type, Class<?>... parameters) {
        return ResolvableType.forClassWithGenerics(type, parameters);
    }

    private static Supported of(Class<?> type, Object... values) {
        return of(ResolvableType.forClass(type), values);
    }

    private static Supported of(ResolvableType type, Object... values) {
        return new Supported(type, List.of(values));
    }
}
