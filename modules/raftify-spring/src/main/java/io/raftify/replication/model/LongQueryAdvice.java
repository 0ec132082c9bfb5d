package io.raftify.replication.model;

import io.raftify.leadership.work.LeaderWork;
import java.time.Duration;

/** Tells the developer of a job or an effect that its own query has held up the leader, and what helps. */
final class LongQueryAdvice {

    private static final String SNAPSHOT_QUERY = "Keep the data that the query reads in a StoredMap, and make it a"
            + " @ReplicatedQuery(snapshot = true), which runs beside commands.";

    private static final String PATIENCE =
            "Or set raftify.election.step-aside-after above the duration of the query on all"
                    + " members. Commands then wait for that long, also during any other stall of the leader.";

    private static final String DRAIN_TIMEOUT =
            "Or set raftify.effects.drain-timeout above the duration of the whole effect,"
                    + " so that the next leader waits for it.";

    private LongQueryAdvice() {}

    /** Returns sentences with the event, the cause and the remedies that apply. */
    static String of(LeaderWork work, String query, Duration held, boolean steppedAside) {
        String event = "The query '" + query + "' of " + work.describe() + " has held up all commands for "
                + held.toMillis() + " ms.";
        if (!steppedAside) {
            return String.join(" ", event, SNAPSHOT_QUERY);
        }
        String consequence = "So this member steps aside, and the next leader can run the same work at the same time.";
        return work.isEffect()
                ? String.join(" ", event, consequence, SNAPSHOT_QUERY, PATIENCE, DRAIN_TIMEOUT)
                : String.join(" ", event, consequence, SNAPSHOT_QUERY, PATIENCE);
    }
}
