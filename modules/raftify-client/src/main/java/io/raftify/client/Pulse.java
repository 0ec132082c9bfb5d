package io.raftify.client;

import io.raftify.client.wire.MemberInfo;
import io.raftify.client.wire.Retry;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** What a member has last said on a stream or a connection, and when. Times are those of {@link System#nanoTime()}. Thread-safe. */
final class Pulse {

    private volatile @Nullable MemberInfo info;
    private volatile boolean heard;
    private volatile boolean muted;
    private volatile long reportedAt = System.nanoTime();
    private volatile long heardAt = reportedAt;
    private volatile long healthyAt = reportedAt;
    private volatile long currentAt = reportedAt;

    /** Records a response; one without a report confirms the previous report. */
    void beat(@Nullable MemberInfo report) {
        long now = System.nanoTime();
        if (report != null) {
            reportedAt = now;
            info = report;
        }
        MemberInfo last = Objects.requireNonNullElse(info, MemberInfo.getDefaultInstance());
        if (last.getProblem().isEmpty()) {
            healthyAt = now;
            if (!last.getBehind()) {
                currentAt = now;
            }
        }
        heardAt = now;
        heard = true;
    }

    @Nullable MemberInfo info() {
        return info;
    }

    /** The member was well, but nobody will ask it again. */
    void mute() {
        muted = true;
    }

    /** Whether silence means nothing, as with a release that sends no reports. */
    boolean isMute() {
        return muted || (heard && info == null);
    }

    boolean heardSince(long time) {
        return heard && heardAt - time >= 0;
    }

    /** When the member was last known to be able to finish a command, or else the query of that name. */
    long workingAt(@Nullable String query) {
        MemberInfo last = info;
        if (query == null) {
            return healthyAt;
        }
        return last != null && last.getRunningQueriesList().contains(query) ? heardAt : currentAt;
    }

    boolean reportedSince(long time) {
        return info != null && reportedAt - time >= 0;
    }

    /** A point in the log that precedes whatever is sent from now on. */
    Retry.Builder position() {
        MemberInfo last = Objects.requireNonNullElse(info, MemberInfo.getDefaultInstance());
        long elapsed = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - reportedAt);
        return Retry.newBuilder()
                .setIndex(last.getIndex())
                .setTimeMillis(last.getTimeMillis() == 0 ? 0 : last.getTimeMillis() + elapsed);
    }
}
