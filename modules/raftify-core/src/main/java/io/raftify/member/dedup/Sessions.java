package io.raftify.member.dedup;

import io.raftify.member.consensus.Outcome;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * What became of the commands of every session, so that none is applied twice (thesis, section 6.3). A command is forgotten when
 * its proposer says that it has the outcome; whole sessions are, when nothing came from them for a day by the log's time, or when
 * there are too many, of them or of commands. What was forgotten is refused, not applied.
 *
 * <p>A session begins with its first command; nobody opens it. One that is not known is new, or was forgotten, and its name says
 * which: its commands come later in the log than the index in the name. So if it was forgotten, that index is smaller than the
 * last one at which a forgotten session was used.
 *
 * <p>Which commands are known follows from the log alone: the limits of time and number are part of the format, and equal on
 * all members. How many bytes their outcomes have does not, since members word exceptions, and builds write values, each in its
 * own way. So when there are too many of those, results are dropped, oldest first, and their commands stay known.
 */
final class Sessions {

    static final Duration KEPT = Duration.ofDays(1);
    static final int MOST_SESSIONS = 10_000;
    static final int MOST_OUTCOMES_OF_ONE = 100_000;
    static final int MOST_OUTCOMES = 500_000;
    static final long MOST_BYTES_OF_ONE = 8L << 20;
    static final long MOST_BYTES = 64L << 20;
    static final int MOST_OUTCOMES_OF_CLIENTS = 200_000;
    static final long MOST_BYTES_OF_CLIENTS = 32L << 20;

    /** Dropped at once, so that sessions are not gone through for every single outcome. */
    private static final long BYTES_TO_DROP = MOST_BYTES / 16;

    /** Least recently used first. */
    private final LinkedHashMap<CommandId.Session, Session> sessions = new LinkedHashMap<>(16, 0.75f, true);

    /** The last index at which a session was used that is forgotten now. */
    private long forgottenUpTo;

    /** Of the results of all sessions. */
    private long bytes;

    /** In all sessions. */
    private int outcomes;

    private final int mostOutcomes;
    private final long mostBytes;
    private final long mostBytesOfOne;

    /** The sessions of members. */
    Sessions() {
        this(MOST_OUTCOMES, MOST_BYTES, MOST_BYTES_OF_ONE);
    }

    private Sessions(int mostOutcomes, long mostBytes, long mostBytesOfOne) {
        this.mostOutcomes = mostOutcomes;
        this.mostBytes = mostBytes;
        this.mostBytesOfOne = mostBytesOfOne;
    }

    /** Clients have their own instance, so that they cannot evict the sessions of members. */
    static Sessions ofClients() {
        return new Sessions(MOST_OUTCOMES_OF_CLIENTS, MOST_BYTES_OF_CLIENTS, MOST_BYTES_OF_CLIENTS);
    }

    /** What is known of a command that is about to be applied. */
    enum Standing {
        /** It was not applied before. */
        NEW,
        /** It is over; see {@link Sessions#outcome}. */
        OVER,
        /** It may have been applied before; that is not known any more. */
        FORGOTTEN
    }

    /** Forgets the sessions from which nothing came for too long. */
    void expire(long now) {
        while (!sessions.isEmpty()) {
            Session eldest = sessions.values().iterator().next();
            if (now - eldest.lastUsed <= KEPT.toMillis()) {
                return;
            }
            forgetEldest();
        }
    }

    /**
     * Begins with a command; also a sign of life of its session.
     *
     * @param index of the command's entry
     * @param now by the log's time
     */
    Standing standing(CommandId id, long index, long now) {
        Session session = sessions.get(id.session());
        if (session == null) {
            if (id.session().since() < forgottenUpTo) {
                return Standing.FORGOTTEN;
            }
            session = new Session();
            sessions.put(id.session(), session);
        }
        session.lastUsed = now;
        session.lastIndex = index;
        while (sessions.size() > MOST_SESSIONS) {
            forgetEldest();
        }
        if (id.sequence() < session.floor) {
            return Standing.FORGOTTEN;
        }
        return session.outcomes.containsKey(id.sequence()) ? Standing.OVER : Standing.NEW;
    }

    /** Opens a session of {@link MigratedEntries}. It has no last index, because converted snapshots do not record one. */
    void openMigrated(CommandId.Session name, long now) {
        Session session = new Session();
        session.lastUsed = now;
        sessions.put(name, session);
        while (sessions.size() > MOST_SESSIONS) {
            forgetEldest();
        }
    }

    /** Like {@link #standing}, but an unknown session has always expired. */
    Standing standingOfMigrated(CommandId id, long now) {
        Session session = sessions.get(id.session());
        if (session == null || id.sequence() < session.floor) {
            return Standing.FORGOTTEN;
        }
        session.lastUsed = now;
        return session.outcomes.containsKey(id.sequence()) ? Standing.OVER : Standing.NEW;
    }

    /** Like {@link #keep}, but enforces the limits before it discards answered outcomes. */
    void keepMigrated(CommandId id, Outcome outcome, long answeredBelow) {
        keep(id, outcome, 0);
        Session session = session(id);
        while (!session.outcomes.isEmpty() && session.outcomes.firstKey() < answeredBelow) {
            forgetFirst(session);
        }
        session.floor = Math.max(session.floor, answeredBelow);
    }

    /** Of a command that is over. */
    Outcome outcome(CommandId id) {
        Outcome outcome = session(id).outcomes.get(id.sequence());
        if (outcome == null) {
            throw new IllegalStateException("There is no outcome of " + id);
        }
        return outcome;
    }

    private Session session(CommandId id) {
        Session session = sessions.get(id.session());
        if (session == null) {
            throw new IllegalStateException("There is no session for " + id);
        }
        return session;
    }

    /**
     * Keeps what became of a command that was new.
     *
     * @param answeredBelow nobody will ask for outcomes of smaller sequences any more
     */
    void keep(CommandId id, Outcome outcome, long answeredBelow) {
        Session session = session(id);
        session.outcomes.put(id.sequence(), outcome);
        session.droppedBelow = Math.min(session.droppedBelow, id.sequence());
        outcomes++;
        grow(session, outcome.weight());
        while (!session.outcomes.isEmpty()
                && (session.outcomes.firstKey() < answeredBelow || session.outcomes.size() > MOST_OUTCOMES_OF_ONE)) {
            forgetFirst(session);
        }
        session.floor = Math.max(session.floor, answeredBelow);
        while (outcomes > mostOutcomes) {
            forgetEldest();
        }
        if (session.bytes > mostBytesOfOne) {
            drop(session, session.bytes - mostBytesOfOne);
        }
        if (bytes > mostBytes) {
            dropOfEldest(bytes - mostBytes + BYTES_TO_DROP);
        }
    }

    /** Drops all results. Their commands stay known. */
    void dropResults() {
        dropOfEldest(Long.MAX_VALUE);
    }

    private void dropOfEldest(long excess) {
        long left = excess;
        for (Session eldest : sessions.values()) {
            if (left <= 0) {
                return;
            }
            if (eldest.bytes > 0) {
                left -= drop(eldest, left);
            }
        }
    }

    /**
     * Drops results of a session, oldest first, until so many bytes are gone or none is left.
     *
     * @return how many are gone
     */
    private long drop(Session session, long excess) {
        long gone = 0;
        Iterator<Map.Entry<Long, Outcome>> oldestFirst =
                session.outcomes.tailMap(session.droppedBelow).entrySet().iterator();
        while (gone < excess && oldestFirst.hasNext()) {
            Map.Entry<Long, Outcome> oldest = oldestFirst.next();
            int weight = oldest.getValue().weight();
            if (weight > 0) {
                oldest.setValue(Outcome.of(Outcome.Kind.NOT_KEPT));
                grow(session, -weight);
                gone += weight;
            }
            session.droppedBelow = oldest.getKey() + 1;
        }
        return gone;
    }

    private void forgetFirst(Session session) {
        Map.Entry<Long, Outcome> first = session.outcomes.pollFirstEntry();
        session.floor = Math.max(session.floor, first.getKey() + 1);
        outcomes--;
        grow(session, -first.getValue().weight());
    }

    private void forgetEldest() {
        Iterator<Session> eldestFirst = sessions.values().iterator();
        Session eldest = eldestFirst.next();
        eldestFirst.remove();
        forgottenUpTo = Math.max(forgottenUpTo, eldest.lastIndex);
        bytes -= eldest.bytes;
        outcomes -= eldest.outcomes.size();
    }

    private void grow(Session session, long by) {
        session.bytes += by;
        bytes += by;
    }

    boolean wasUsed() {
        return forgottenUpTo > 0 || !sessions.isEmpty();
    }

    int size() {
        return sessions.size();
    }

    long bytes() {
        return bytes;
    }

    void write(DataOutputStream out) throws IOException {
        out.writeLong(forgottenUpTo);
        out.writeInt(sessions.size());
        // By entry, not by get: reading in order of use would change the order of use.
        for (Map.Entry<CommandId.Session, Session> each : sessions.entrySet()) {
            Session session = each.getValue();
            out.writeLong(each.getKey().since());
            out.writeLong(each.getKey().tag());
            out.writeLong(session.lastUsed);
            out.writeLong(session.lastIndex);
            out.writeLong(session.floor);
            out.writeInt(session.outcomes.size());
            for (Map.Entry<Long, Outcome> outcome : session.outcomes.entrySet()) {
                out.writeLong(outcome.getKey());
                outcome.getValue().write(out);
            }
        }
    }

    static Sessions read(DataInputStream in) throws IOException {
        return read(in, new Sessions());
    }

    /** Fills an empty instance. */
    static Sessions read(DataInputStream in, Sessions read) throws IOException {
        read.forgottenUpTo = in.readLong();
        int count = in.readInt();
        for (int i = 0; i < count; i++) {
            CommandId.Session name = new CommandId.Session(in.readLong(), in.readLong());
            Session session = new Session();
            session.lastUsed = in.readLong();
            session.lastIndex = in.readLong();
            session.floor = in.readLong();
            int kept = in.readInt();
            for (int j = 0; j < kept; j++) {
                long sequence = in.readLong();
                Outcome outcome = Outcome.read(in);
                session.outcomes.put(sequence, outcome);
                read.grow(session, outcome.weight());
            }
            read.outcomes += kept;
            read.sessions.put(name, session);
        }
        return read;
    }

    private static final class Session {
        /** By the log's time, in milliseconds. */
        private long lastUsed;

        private long lastIndex;

        /** Smaller sequences are forgotten. */
        private long floor = 1;

        /** Of the results. */
        private long bytes;

        /** Of smaller sequences there is nothing to drop. */
        private long droppedBelow;

        private final TreeMap<Long, Outcome> outcomes = new TreeMap<>();
    }
}
