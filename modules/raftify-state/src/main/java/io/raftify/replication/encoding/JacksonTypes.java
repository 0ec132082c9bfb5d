package io.raftify.replication.encoding;

import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.ResolvableType;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.type.TypeFactory;

/**
 * Translates between Spring's and Jackson's descriptions of a generic type.
 *
 * @since 0.1.0
 */
@NullMarked
public final class JacksonTypes {

    private JacksonTypes() {}

    /** The type with every variable resolved, which its own {@code Type} need not have. */
    public static JavaType of(ResolvableType type, TypeFactory factory) {
        Class<?> raw = type.toClass();
        if (raw.isArray()) {
            return factory.constructArrayType(of(type.getComponentType(), factory));
        }
        if (raw.getTypeParameters().length == 0) {
            return factory.constructType(raw);
        }
        return factory.constructParametricType(
                raw,
                Stream.of(type.getGenerics()).map(each -> of(each, factory)).toArray(JavaType[]::new));
    }

    public static ResolvableType resolvable(JavaType type) {
        if (type.isArrayType()) {
            return ResolvableType.forArrayComponent(resolvable(type.getContentType()));
        }
        ResolvableType[] arguments = type.getBindings().getTypeParameters().stream()
                .map(JacksonTypes::resolvable)
                .toArray(ResolvableType[]::new);
        return arguments.length > 0 && arguments.length == type.getRawClass().getTypeParameters().length
                ? ResolvableType.forClassWithGenerics(type.getRawClass(), arguments)
                : ResolvableType.forClass(type.getRawClass());
    }
}
