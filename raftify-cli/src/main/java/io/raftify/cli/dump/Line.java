package io.raftify.cli.dump;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The members of one line of output, in order. */
final class Line {

    private final Map<String, @Nullable Object> members = new LinkedHashMap<>();

    Line(String type) {
        members.put("type", type);
    }

    Line(String type, Owner owner) {
        this(type);
        optional("bean", owner.bean().isEmpty() ? null : owner.bean());
        optional("field", owner.field().isEmpty() ? null : owner.field());
    }

    Line with(String name, @Nullable Object value) {
        members.put(name, value);
        return this;
    }

    /** Omits a null. */
    Line optional(String name, @Nullable Object value) {
        return value == null ? this : with(name, value);
    }

    Line asDoubtful() {
        return with("type", "doubtful-" + members.get("type"));
    }

    Map<String, @Nullable Object> members() {
        return members;
    }
}
