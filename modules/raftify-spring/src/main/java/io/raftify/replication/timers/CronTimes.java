package io.raftify.replication.timers;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.support.CronExpression;

/**
 * The times of a cron expression in a zone. Spring's own calculation skips a daily run whose local time a clock change omits, and doubles
 * one whose time it repeats. Here, such a run happens once: at the change, or the first time. An expression that matches every hour
 * follows the clock, so that it keeps its intervals.
 */
final class CronTimes {

    private static final Pattern EVERY_HOUR = Pattern.compile("(?i)@hourly|\\S+\\s+\\S+\\s+(\\*|[*0]/1|0-23)\\s.*");

    private final CronExpression expression;
    private final boolean everyHour;
    private final ZoneRules rules;

    CronTimes(String cron, String zone) {
        this.expression = CronExpression.parse(cron);
        this.everyHour = EVERY_HOUR.matcher(cron).matches();
        this.rules = ZoneId.of(zone).getRules();
    }

    /** The first time after the given one; null if there is none. */
    @Nullable Instant after(Instant time) {
        ZoneOffset offset = rules.getOffset(time);
        ZoneOffsetTransition change = rules.nextTransition(time);
        LocalDateTime match = expression.next(LocalDateTime.ofInstant(time, offset));
        while (match != null) {
            if (change == null || match.isBefore(change.getDateTimeBefore())) {
                if (everyHour || !isRepetition(match, offset)) {
                    return match.toInstant(offset);
                }
                match = expression.next(match);
            } else if (!everyHour && match.isBefore(change.getDateTimeAfter())) {
                return change.getInstant();
            } else {
                offset = change.getOffsetAfter();
                match = expression.next(change.getDateTimeAfter().minusSeconds(1));
                change = rules.nextTransition(change.getInstant());
            }
        }
        return null;
    }

    private boolean isRepetition(LocalDateTime time, ZoneOffset offset) {
        ZoneOffsetTransition change = rules.getTransition(time);
        return change != null && change.isOverlap() && change.getOffsetAfter().equals(offset);
    }
}
