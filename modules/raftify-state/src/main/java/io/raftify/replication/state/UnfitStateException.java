package io.raftify.replication.state;

/** The state of a bean, as its class declares it or as the application starts with it, cannot be replicated. */
public final class UnfitStateException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final String bean;
    private final String remedy;

    UnfitStateException(String bean, String problem, String remedy) {
        super(problem);
        this.bean = bean;
        this.remedy = remedy;
    }

    /** The bean's name. */
    public String bean() {
        return bean;
    }

    /** What is wrong, as a sentence that names the field. */
    public String problem() {
        return String.valueOf(getMessage());
    }

    /** What to do about it, as a sentence. */
    public String remedy() {
        return remedy;
    }
}
