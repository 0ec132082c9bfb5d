package io.raftify.replication.codec;

import io.raftify.replication.codec.ExceptionForm.StandIn;
import java.math.BigDecimal;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.ProblemDetail;

/**
 * Serializable forms of the fields of Spring's {@code ErrorResponseException}, so that a {@code ResponseStatusException} keeps its status
 * on a client and after a retry. The records are a stored format. Loaded only if the application has such an exception.
 */
final class HttpFields {

    /** For values that are declared as {@code Object}. */
    private static final Map<String, Function<String, Object>> PARSERS = Map.of(
            "java.lang.String", text -> text,
            "java.lang.Boolean", Boolean::valueOf,
            "java.lang.Integer", Integer::valueOf,
            "java.lang.Long", Long::valueOf,
            "java.math.BigDecimal", BigDecimal::new,
            "java.util.UUID", UUID::fromString);

    private static final Map<Class<?>, StandIn<?, ?>> BY_TYPE = Map.of(
            HttpStatusCode.class,
            new StandIn<>(HttpStatusCode.class, Integer.class, HttpStatusCode::value, HttpStatusCode::valueOf),
            HttpHeaders.class,
            new StandIn<>(HttpHeaders.class, Headers.class, Headers::of, Headers::restore),
            ProblemDetail.class,
            new StandIn<>(ProblemDetail.class, Problem.class, Problem::of, Problem::restore),
            Object[].class,
            new StandIn<>(Object[].class, Arguments.class, Arguments::of, Arguments::restore));

    private HttpFields() {}

    static @Nullable StandIn<?, ?> standIn(Class<?> fieldType) {
        return BY_TYPE.get(fieldType);
    }

    private record Scalar(String type, String text) {

        static Scalar of(@Nullable Object value) {
            if (value == null || !PARSERS.containsKey(value.getClass().getName())) {
                throw new IllegalArgumentException("Not a string, number, boolean or UUID");
            }
            return new Scalar(value.getClass().getName(), value.toString());
        }

        Object restore() {
            Function<String, Object> parser = PARSERS.get(type);
            if (parser == null) {
                throw new IllegalArgumentException("Unknown type " + type);
            }
            return parser.apply(text);
        }
    }

    private record Arguments(List<Scalar> values) {

        static Arguments of(Object[] arguments) {
            return new Arguments(Arrays.stream(arguments).map(Scalar::of).toList());
        }

        Object[] restore() {
            return values.stream().map(Scalar::restore).toArray();
        }
    }

    private record Headers(Map<String, List<String>> values) {

        static Headers of(HttpHeaders headers) {
            Map<String, List<String>> values = new LinkedHashMap<>();
            headers.forEach((name, each) -> values.put(name, new ArrayList<>(each)));
            return new Headers(values);
        }

        HttpHeaders restore() {
            HttpHeaders headers = new HttpHeaders();
            values.forEach(headers::addAll);
            return headers;
        }
    }

    private record Problem(
            int status,
            @Nullable URI type,
            @Nullable String title,
            @Nullable String detail,
            @Nullable URI instance,
            Map<String, Scalar> properties) {

        static Problem of(ProblemDetail body) {
            if (body.getClass() != ProblemDetail.class) {
                throw new IllegalArgumentException("A subclass would lose its fields");
            }
            Map<String, Scalar> properties = new LinkedHashMap<>();
            Map<String, @Nullable Object> given = body.getProperties();
            if (given != null) {
                given.forEach((name, value) -> properties.put(name, Scalar.of(value)));
            }
            return new Problem(
                    body.getStatus(),
                    body.getType(),
                    body.getTitle(),
                    body.getDetail(),
                    body.getInstance(),
                    properties);
        }

        ProblemDetail restore() {
            ProblemDetail body = ProblemDetail.forStatus(status);
            if (type != null) {
                body.setType(type);
            }
            body.setTitle(title);
            body.setDetail(detail);
            body.setInstance(instance);
            properties.forEach((name, value) -> body.setProperty(name, value.restore()));
            return body;
        }
    }
}
