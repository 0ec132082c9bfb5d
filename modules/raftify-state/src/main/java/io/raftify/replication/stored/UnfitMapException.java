package io.raftify.replication.stored;

import io.raftify.replication.stored.keys.UnfitTypeException;
import java.util.Collection;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A field cannot be a stored map. The message is a clause. Outcomes can store the name of this class, so it must not move. */
public final class UnfitMapException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final String fix;

    public UnfitMapException(String problem, String fix) {
        super(problem);
        this.fix = fix;
    }

    static UnfitMapException of(UnfitTypeException unfit) {
        return new UnfitMapException(String.valueOf(unfit.getMessage()), unfit.fix());
    }

    /** Runs all checks, and throws the first problem with the others suppressed. */
    static <T> void checkEach(Collection<T> items, Consumer<T> check) {
        UnfitMapException first = null;
        for (T item : items) {
            try {
                check.accept(item);
            } catch (UnfitMapException unfit) {
                if (first == null) {
                    first = unfit;
                } else {
                    unfit.withSuppressed().forEach(first::addSuppressed);
                }
            }
        }
        if (first != null) {
            throw first;
        }
    }

    public Stream<UnfitMapException> withSuppressed() {
        return Stream.concat(Stream.of(this), Stream.of(getSuppressed()).map(UnfitMapException.class::cast));
    }

    public String fix() {
        return fix;
    }
}
