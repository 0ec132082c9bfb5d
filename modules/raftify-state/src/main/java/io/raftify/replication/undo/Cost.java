package io.raftify.replication.undo;

/**
 * The largest structure that the running command has saved whole.
 *
 * @since 0.1.0
 */
public final class Cost {

    private String origin = "";
    private Class<?> type = Object.class;
    private long elements;

    Cost() {}

    void reset() {
        elements = 0;
    }

    void record(String origin, Object structure, long elements) {
        if (elements > this.elements) {
            this.origin = origin;
            this.type = structure.getClass();
            this.elements = elements;
        }
    }

    /** The bean's field through which the command has reached it. */
    public String origin() {
        return origin;
    }

    /** Its class. */
    public Class<?> type() {
        return type;
    }

    /** The number of its objects and references. */
    public long elements() {
        return elements;
    }
}
