package io.raftify.replication.analysis;

import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A setting that commands read.
 *
 * @param name the name of its field or property
 * @param value its text at the start, which may be a secret
 * @param owners the objects that have its field; empty for a setting that commands look up
 * @param held the objects that its field had in those owners at the start
 * @param reader gives the current text, for those objects or for others that have replaced them
 * @param place where a command reads it; null if {@code @Deterministic} suppresses the findings about every such place
 */
public record Setting(
        String name,
        String value,
        Source source,
        List<Object> owners,
        List<Object> held,
        Function<List<Object>, String> reader,
        Finding.@Nullable Place place) {

    /** Where commands find the value. */
    public enum Source {
        FIELD,

        /** Commands ask Spring's environment each time. */
        ENVIRONMENT,

        /** Commands read a system property or a variable of the process each time. */
        PROCESS,

        /** The field holds the proxy of a scoped bean, so the text says nothing about the values in that bean. */
        SCOPED_PROXY,

        /** The field holds another proxy that finds its target at each call, such as that of a lazy bean. */
        OTHER_PROXY
    }

    Setting readAt(Finding.@Nullable Place place) {
        return new Setting(name, value, source, owners, held, reader, place);
    }

    /** Whether the text changes with the value. */
    public boolean isVisible() {
        return source != Source.SCOPED_PROXY && source != Source.OTHER_PROXY;
    }

    @Override
    public String toString() {
        return name;
    }
}
