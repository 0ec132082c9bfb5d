package io.raftify.member.peers;

import io.raftify.member.common.Reminder;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns when this member's wall clock, or the log, disagrees with the clocks of the majority. */
public final class ClockWarnings {

    private static final Logger log = LoggerFactory.getLogger(ClockWarnings.class);
    private static final long LIMIT_MILLIS = 1_000;

    private final String self;
    private final ClusterTime time;
    private final Reminder skewed = new Reminder();
    private final Reminder logAhead = new Reminder();

    ClockWarnings(String self, ClusterTime time) {
        this.self = self;
        this.time = time;
    }

    /** To be called once a second, by one thread. */
    public void check() {
        Duration skew = time.skew();
        long skewMillis = skew == null ? 0 : skew.toMillis();
        if (skewed.isDue(Math.abs(skewMillis) > LIMIT_MILLIS)) {
            log.warn(
                    "The clock of member {} is {} ms {} the time that the voters agree on. Cluster time tolerates wrong clocks"
                            + " on a minority of the voters only. Check time synchronization (NTP) on the members' hosts",
                    self,
                    Math.abs(skewMillis),
                    skewMillis > 0 ? "ahead of" : "behind");
        }
        Duration lead = time.lead();
        long leadMillis = lead == null ? 0 : lead.toMillis();
        if (logAhead.isDue(leadMillis > LIMIT_MILLIS)) {
            log.warn(
                    "Cluster time on member {} is {} ms ahead of the voters' clocks: the log has entries with a later time."
                            + " Cluster time cannot go back, so it runs 1 % slow until the clocks reach it. Check the clocks, and"
                            + " compare replicated deadlines with ClusterClock, not with the system clock",
                    self, leadMillis);
        }
    }
}
