package io.raftify.compatibility.generated;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftify.replication.encoding.SupportedValues;
import io.raftify.replication.encoding.SupportedValues.Supported;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.core.io.ClassPathResource;

/** The types from which generation starts: the {@link SupportedValues}, and those in {@value #EDGE_TYPES}. */
final class Leaves {

    private static final String EDGE_TYPES = "generated/edge-types.txt";
    private static final String TYPE = "type: ";
    private static final String VALUE = "value: ";

    private static final Set<Class<?>> PLAIN = Set.of(
            int.class,
            long.class,
            boolean.class,
            Long.class,
            String.class,
            UUID.class,
            BigDecimal.class,
            Instant.class,
            LocalDate.class,
            LocalDateTime.class,
            DayOfWeek.class);

    private static final Set<Class<?>> SCALARS =
            SupportedValues.scalars().stream().map(Supported::raw).collect(Collectors.toSet());

    private Leaves() {}

    static List<Leaf> all() {
        return Stream.concat(edgeTypes(), SupportedValues.all().stream().map(Leaves::of))
                .toList();
    }

    /** The scalars of which most applications build their values. */
    static List<Leaf> plain() {
        return SupportedValues.all().stream()
                .filter(supported -> PLAIN.contains(supported.raw()))
                .map(Leaves::of)
                .toList();
    }

    private static Leaf of(Supported supported) {
        List<String> values = IntStream.range(0, supported.values().size())
                .mapToObj(number -> "supported(\"" + supported + "\", " + number + ")")
                .toList();
        boolean scalar = supported.raw().isPrimitive() || SCALARS.contains(supported.raw());
        GeneratedType type = new GeneratedType(
                supported.type().toString().replace('$', '.'),
                values,
                scalar && supported.raw() != SupportedValues.Level.class);
        return declarations -> type.withNull();
    }

    private static Stream<Leaf> edgeTypes() {
        try {
            String text = new ClassPathResource(EDGE_TYPES).getContentAsString(UTF_8);
            return Stream.of(text.split("(?m)^(?=// )", -1)).skip(1).map(Leaves::parse);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private static Leaf parse(String section) {
        String source = section.lines()
                .filter(line -> !line.startsWith(TYPE) && !line.startsWith(VALUE))
                .collect(Collectors.joining("\n"));
        String type = linesAfter(TYPE, section).findFirst().orElse("$T");
        return declarations -> {
            String name = declarations.newName();
            declarations.add(name, source);
            List<String> values = linesAfter(VALUE, section)
                    .map(value -> value.replace("$T", name))
                    .toList();
            return new GeneratedType(type.replace("$T", name), values, false).withNull();
        };
    }

    private static Stream<String> linesAfter(String prefix, String section) {
        return section.lines().filter(line -> line.startsWith(prefix)).map(line -> line.substring(prefix.length()));
    }
}
