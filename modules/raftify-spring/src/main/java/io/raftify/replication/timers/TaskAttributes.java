package io.raftify.replication.timers;

import io.raftify.annotation.LeaderEffect;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.replication.ReplicatedBeanException;
import io.raftify.replication.model.CheckedBean;
import io.raftify.replication.support.DeclaredDuration;
import io.raftify.replication.wire.Schedule;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.format.datetime.standard.DurationFormatterUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.StringValueResolver;

/** Reads and checks the attributes of one {@link ReplicatedTimer} or {@link LeaderEffect}. */
final class TaskAttributes {

    private static final int DEFAULT_CONCURRENCY = 16;
    private static final int MAX_CONCURRENCY = 1_000;
    private static final Duration MAX_RATE = Duration.ofDays(365_250);

    private final CheckedBean bean;
    private final Method method;
    private final MergedAnnotation<?> declared;
    private final StringValueResolver placeholders;

    TaskAttributes(CheckedBean bean, Method method, Annotation declared, StringValueResolver placeholders) {
        this.bean = bean;
        this.method = method;
        this.declared = MergedAnnotation.from(declared);
        this.placeholders = placeholders;
    }

    /** Also true for a schedule that a property has turned off. */
    boolean isRecurring() {
        return !declared.getString("cron").isEmpty()
                || !declared.getString("fixedRate").isEmpty();
    }

    long maxPending() {
        return number("maxPending", Integer.MAX_VALUE, Integer.MAX_VALUE);
    }

    int maxAttempts() {
        return number("maxAttempts", Integer.MAX_VALUE, Effect.UNLIMITED);
    }

    private boolean isSerial() {
        return declared.getBoolean("ordered") || isRecurring();
    }

    int concurrency() {
        boolean serial = isSerial();
        int concurrency = number("concurrency", MAX_CONCURRENCY, serial ? 1 : DEFAULT_CONCURRENCY);
        if (serial && concurrency > 1) {
            throw bean.refused(
                    method,
                    "The effect has a concurrency of " + concurrency
                            + ", but an ordered or recurring task runs one effect at a time.",
                    "Remove the attribute concurrency.");
        }
        return concurrency;
    }

    Duration timeout() {
        try {
            return Optional.ofNullable(DeclaredDuration.parse(declared.getString("timeout"), placeholders))
                    .orElseThrow(() -> new IllegalArgumentException("it is empty"));
        } catch (IllegalArgumentException invalid) {
            throw bean.refused(
                    method,
                    "The timeout of the effect is invalid: " + invalid.getMessage() + ".",
                    DeclaredDuration.REMEDY);
        }
    }

    /** Null if the task does not recur. */
    @Nullable Schedule schedule() {
        String cron = text("cron");
        String rate = text("fixedRate");
        boolean catchUp = declared.getBoolean("catchUp");
        if (!cron.isEmpty() && !rate.isEmpty()) {
            throw bean.refused(
                    method, "The task has both a cron expression and a fixed rate.", "Remove one of the two.");
        }
        if (cron.isEmpty() && rate.isEmpty()) {
            if (isRecurring() || catchUp) {
                throw bean.refused(
                        method,
                        "The task is declared as recurring, but its schedule is empty.",
                        "Set cron or fixedRate. The value \"-\" turns the schedule off.");
            }
            return null;
        }
        if (cron.equals(Scheduled.CRON_DISABLED) || rate.equals(Scheduled.CRON_DISABLED)) {
            return null;
        }
        Schedule.Builder schedule = Schedule.newBuilder().setCatchUp(catchUp);
        return cron.isEmpty()
                ? schedule.setRateMillis(rateMillis(rate)).build()
                : checked(schedule.setCron(cron).setZone(zone()).build());
    }

    private long rateMillis(String rate) {
        String remedy = "Write a whole number of milliseconds or more, such as \"500ms\", \"5m\" or \"P1D\".";
        Duration period;
        try {
            period = DurationFormatterUtils.detectAndParse(rate);
        } catch (IllegalArgumentException unreadable) {
            throw invalid("fixedRate", rate, "it is not a duration", remedy);
        }
        if (period.compareTo(MAX_RATE) > 0
                || period.isNegative()
                || period.isZero()
                || !period.equals(period.truncatedTo(ChronoUnit.MILLIS))) {
            throw invalid("fixedRate", rate, "it is not from 1 ms to 1,000 years in whole milliseconds", remedy);
        }
        return period.toMillis();
    }

    private String zone() {
        String zone = text("zone");
        try {
            return ZoneId.of(zone).getId();
        } catch (DateTimeException unknown) {
            throw invalid(
                    "zone",
                    zone,
                    "this Java runtime does not know it",
                    "Write an id such as \"Europe/Paris\" or \"UTC\".");
        }
    }

    private Schedule checked(Schedule schedule) {
        String remedy = "Write six fields, from seconds to the day of the week, such as \"0 30 2 * * *\".";
        long first;
        try {
            first = Recurrence.after(schedule, System.currentTimeMillis());
        } catch (IllegalArgumentException unreadable) {
            throw invalid("cron", schedule.getCron(), String.valueOf(unreadable.getMessage()), remedy);
        }
        if (first == Recurrence.NEVER) {
            throw invalid("cron", schedule.getCron(), "no date matches it", remedy);
        }
        return schedule;
    }

    private int number(String attribute, int max, int ifEmpty) {
        String text = text(attribute);
        if (text.isEmpty()) {
            return ifEmpty;
        }
        long number = text.matches("[0-9]{1,10}") ? Long.parseLong(text) : 0;
        if (number < 1 || number > max) {
            throw invalid(
                    attribute,
                    text,
                    "it is out of range or not a number",
                    "Write a whole number from 1 to " + max + ".");
        }
        return (int) number;
    }

    private String text(String attribute) {
        String text = declared.getString(attribute);
        try {
            return Objects.requireNonNullElse(placeholders.resolveStringValue(text), "")
                    .strip();
        } catch (IllegalArgumentException unresolved) {
            throw invalid(
                    attribute,
                    text,
                    "a placeholder has no value",
                    "Set the property, or give the placeholder a default.");
        }
    }

    private ReplicatedBeanException invalid(String attribute, String value, String cause, String remedy) {
        return bean.refused(method, "The task's " + attribute + " '" + value + "' is invalid: " + cause + ".", remedy);
    }
}
