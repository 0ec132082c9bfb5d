package io.raftify.replication.encoding;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.exc.InputCoercionException;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.exc.ValueInstantiationException;

/**
 * What is wrong with a value, without the value. Jackson and the application's own classes quote what they cannot read or write,
 * and the log, health and the actuator endpoint are read by people who must not see it.
 */
public final class Redacted {

    private Redacted() {}

    /** As a clause that names classes and fields alone, such as {@code Order.lines[2].price cannot be read as int}. */
    public static String reason(Throwable failure) {
        if (failure instanceof UnfitValueException) {
            return String.valueOf(failure.getMessage());
        }
        if (failure instanceof StreamConstraintsException
                || failure instanceof InvalidDefinitionException && failure.getCause() == null) {
            // Speaks of lengths and depths, or of classes.
            return ((JacksonException) failure).getOriginalMessage();
        }
        if (!(failure instanceof JacksonException known)) {
            return failure.getClass().getName();
        }
        if (JavaNames.areUnknownIn(known)) {
            return place(known)
                    + " names a time zone or a currency that this Java runtime does not know; run this member"
                    + " with the JDK and the time-zone data of the others";
        }
        if (known instanceof MismatchedInputException unknown
                && unknown.getTargetType() != null
                && unknown.getTargetType().isEnum()) {
            return place(known) + " cannot be read as "
                    + unknown.getTargetType().getTypeName()
                    + ", which has no such constant; if it was renamed, mark it @Formerly(\"OLD_NAME\")";
        }
        if (known.getCause() instanceof UnfitValueException unfit) {
            return place(known) + " does not fit: " + unfit.getMessage();
        }
        if (known instanceof InputCoercionException tooLarge) {
            return place(known) + " holds a number that does not fit " + tooLarge.getTargetType();
        }
        if (known instanceof ValueInstantiationException rejected && rejected.getCause() != null) {
            return place(known) + " is rejected by the constructor of "
                    + rejected.getType().getRawClass().getName() + ": "
                    + rejected.getCause().getClass().getName();
        }
        String type = known instanceof MismatchedInputException mismatch && mismatch.getTargetType() != null
                ? " cannot be read as " + mismatch.getTargetType().getTypeName()
                : " cannot be read or written";
        Throwable cause = known.getCause();
        return place(known) + type + ": "
                + (cause != null ? cause : known).getClass().getName();
    }

    private static String place(JacksonException failure) {
        StringBuilder place = new StringBuilder();
        for (JacksonException.Reference part : failure.getPath()) {
            Object from = part.from();
            Class<?> owner = from instanceof Class<?> type ? type : from != null ? from.getClass() : Map.class;
            if (part.getPropertyName() == null) {
                place.append('[').append(part.getIndex()).append(']');
            } else if (Map.class.isAssignableFrom(owner)) {
                // What stands there is a key.
                place.append("[a key]");
            } else {
                place.append(place.length() == 0 ? owner.getSimpleName() : "")
                        .append('.')
                        .append(part.getPropertyName());
            }
        }
        return place.length() == 0 ? "it" : place.toString();
    }

    /**
     * To be the cause of an exception that may be logged: the same classes and the same stack traces, without messages.
     */
    public static Throwable cause(Throwable failure) {
        return new Stand(failure);
    }

    /** Prints as the class of the exception that it stands for. */
    private static final class Stand extends Exception {

        private static final long serialVersionUID = 1L;

        private final String type;

        Stand(Throwable failure) {
            super(null, next(failure));
            this.type = failure.getClass().getName();
            setStackTrace(failure.getStackTrace());
        }

        private static @Nullable Throwable next(Throwable failure) {
            Throwable cause = failure.getCause();
            return cause == null || cause == failure ? null : new Stand(cause);
        }

        @Override
        public String toString() {
            return type;
        }
    }
}
