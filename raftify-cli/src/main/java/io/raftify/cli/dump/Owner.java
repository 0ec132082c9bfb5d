package io.raftify.cli.dump;

import io.raftify.replication.state.PlainImage;
import io.raftify.replication.timers.PlainTimers;

/** A field of a bean, or its streamed state if the field is empty. Both are empty for what belongs to no known bean. */
record Owner(String bean, String field) {

    static final Owner NONE = new Owner("", "");
    static final Owner TIMERS = new Owner(PlainTimers.BEAN, "");

    static Owner of(PlainImage.Section section) {
        return new Owner(section.bean(), section.field());
    }

    /** Splits {@code bean.field}, in which only the bean's name may have dots. */
    static Owner parse(String name) {
        int dot = name.lastIndexOf('.');
        return new Owner(name.substring(0, Math.max(0, dot)), name.substring(dot + 1));
    }

    boolean isNamed(String name) {
        return !field.isEmpty() && (name.equals(field) || name.equals(toString()));
    }

    @Override
    public String toString() {
        return field.isEmpty() ? bean : bean + "." + field;
    }
}
