package io.raftify.replication.advice;

import jakarta.validation.ConstraintViolation;
import jakarta.validation.ConstraintViolationException;
import jakarta.validation.Validator;
import jakarta.validation.ValidatorFactory;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.validation.beanvalidation.MethodValidationInterceptor;

/** Method validation inside a command: by the command's time, and with the violations in a fixed order. Needs Bean Validation. */
final class CommandValidation implements MethodInterceptor {

    private static final Logger log = LoggerFactory.getLogger(CommandValidation.class);

    private final MethodInterceptor validation;

    /** Whether preview 5 has written the entry. That release also replaced a message of the application. */
    private final BooleanSupplier ofPreview5;

    private CommandValidation(MethodInterceptor validation, BooleanSupplier ofPreview5) {
        this.validation = validation;
        this.ofPreview5 = ofPreview5;
    }

    /** Null if the interceptor's validator cannot be given another clock. */
    static @Nullable MethodInterceptor of(MethodInterceptor original, InstantSource time, BooleanSupplier ofPreview5) {
        if (original.getClass() != MethodValidationInterceptor.class) {
            return null;
        }
        try {
            // Spring has no getter for either.
            DirectFieldAccessor fields = new DirectFieldAccessor(original);
            Supplier<?> configured =
                    (Supplier<?>) Objects.requireNonNull(fields.getPropertyValue("validationAdapter.validator"));
            boolean adapts = Boolean.TRUE.equals(fields.getPropertyValue("adaptViolations"));
            Validator own = (Validator) Objects.requireNonNull(configured.get());
            ValidatorFactory factory =
                    own instanceof ValidatorFactory itself ? itself : own.unwrap(ValidatorFactory.class);
            Validator validator = factory.usingContext()
                    .clockProvider(() ->
                            time.withZone(factory.getClockProvider().getClock().getZone()))
                    .getValidator();
            return new CommandValidation(new MethodValidationInterceptor(() -> validator, adapts), ofPreview5);
        } catch (RuntimeException unsupported) {
            log.debug("Validation inside commands keeps the clock of its validator", unsupported);
            return null;
        }
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        try {
            return validation.invoke(call);
        } catch (ConstraintViolationException invalid) {
            Set<ConstraintViolation<?>> violations = invalid.getConstraintViolations();
            if (invalid.getClass() != ConstraintViolationException.class
                    || violations == null
                    || violations.size() < 2) {
                throw invalid;
            }
            // The violations are ordered by identity hash codes, and a command may store the message.
            List<String> parts = violations.stream()
                    .map(each -> each.getPropertyPath() + ": " + each.getMessage())
                    .sorted()
                    .toList();
            String sorted = String.join(", ", parts);
            String message = String.valueOf(invalid.getMessage());
            boolean isGenerated =
                    message.length() == sorted.length() && parts.stream().allMatch(message::contains);
            throw isGenerated || ofPreview5.getAsBoolean()
                    ? new ConstraintViolationException(sorted, violations)
                    : invalid;
        }
    }
}
