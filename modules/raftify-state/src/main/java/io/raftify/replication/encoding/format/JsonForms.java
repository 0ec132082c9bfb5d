package io.raftify.replication.encoding.format;

import io.raftify.replication.encoding.JacksonTypes;
import io.raftify.replication.encoding.exact.ConverterModule;
import io.raftify.replication.encoding.exact.Locales;
import java.util.Locale;
import java.util.function.BiPredicate;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.ResolvableType;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.type.TypeFactory;

/** The parts of the format that the JSON of remote calls shares with CBOR. */
@NullMarked
public final class JsonForms {

    private JsonForms() {}

    /**
     * Makes a mapper use the application's converters.
     *
     * @param selected whether a type is converted when it is written (true) or read (false)
     */
    public static JacksonModule converters(BiPredicate<JavaType, Boolean> selected) {
        return new ConverterModule(false, selected);
    }

    /** See {@link Locales#exactValues}. */
    public static ValueSerializer<Locale> localeWriter(ValueSerializer<?> jackson) {
        return Locales.exactValues(jackson);
    }

    /** See {@link Locales#portableKeyWriter}. */
    public static ValueSerializer<Locale> localeKeyWriter() {
        return Locales.portableKeyWriter();
    }

    public static ResolvableType springType(JavaType type) {
        return JacksonTypes.resolvable(type);
    }

    public static JavaType jacksonType(ResolvableType type, TypeFactory factory) {
        return JacksonTypes.of(type, factory);
    }
}
