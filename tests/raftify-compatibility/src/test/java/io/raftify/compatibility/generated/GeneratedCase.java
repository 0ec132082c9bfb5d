package io.raftify.compatibility.generated;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.example.values.Case;
import com.example.values.Observation;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.core.io.ClassPathResource;

/** The source of one {@link Case}. */
public final class GeneratedCase {

    private static final String TEMPLATE = "generated/case.txt";

    /** @param properties the arguments of {@code Map.of} */
    record Settings(int formatLevel, String properties) {}

    private final int number;
    private final GeneratedType type;
    private final Declarations declarations;
    private final Settings settings;

    GeneratedCase(int number, GeneratedType type, Declarations declarations, Settings settings) {
        this.number = number;
        this.type = type;
        this.declarations = declarations;
        this.settings = settings;
    }

    /** The source of the type and of one value, which can be {@link Observation#NO_VALUE}. */
    public String describe(int value) {
        return "Format level: " + settings.formatLevel() + "\nProperties: " + settings.properties() + "\nType: "
                + type.name() + "\nValue: "
                + (value == Observation.NO_VALUE ? "none" : type.values().get(value)) + "\n\n"
                + declarations.source();
    }

    String className() {
        return Case.CLASS_PREFIX + number;
    }

    List<String> converterNames() {
        return declarations.converters().stream()
                .map(converter -> className() + "$" + converter)
                .toList();
    }

    String source() throws IOException {
        String values = IntStream.range(0, type.values().size())
                .mapToObj(value -> "case " + value + " -> " + type.values().get(value) + ";")
                .collect(Collectors.joining("\n"));
        return new ClassPathResource(TEMPLATE)
                .getContentAsString(UTF_8)
                .replace("${number}", String.valueOf(number))
                .replace("${level}", String.valueOf(settings.formatLevel()))
                .replace("${properties}", settings.properties())
                .replace("${size}", String.valueOf(type.values().size()))
                .replace("${type}", type.name())
                .replace("${boxed}", type.boxed())
                .replace("${declarations}", declarations.source().indent(4))
                .replace("${values}", values.indent(12).stripTrailing());
    }
}
