package io.raftify.chaos.round;

import io.raftify.chaos.history.Action;
import io.raftify.chaos.history.Call;
import io.raftify.chaos.history.ObjectKind;
import io.raftify.chaos.history.Verb;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** What clients ask for. Thread-safe. */
public final class Workload {

    private static final int OBJECTS_OF_A_KIND = 4;

    private final String suffix;
    private final AtomicLong ids;
    private final long firstLeaseId;

    /** @param round makes ids and objects its own: a command of an earlier round that comes late touches nothing here */
    public Workload(long round) {
        this(round, 0);
    }

    /** @param callsWithoutLeases how many calls come before the first lease read */
    Workload(long round, int callsWithoutLeases) {
        this.suffix = "@" + round;
        this.ids = new AtomicLong(Math.floorMod(round, 1L << 30) * 1_000_000);
        this.firstLeaseId = ids.get() + callsWithoutLeases;
    }

    private String key(ObjectKind kind, int number) {
        return kind.name().toLowerCase(Locale.ROOT) + number + suffix;
    }

    /** @param id different in every call */
    public record Numbered(long id, Action action) {

        /**
         * What the history says of it.
         *
         * @param reply null if there is an offence: it did not end as promised
         */
        public Call ended(
                int client,
                String member,
                long invoked,
                long ended,
                @Nullable Reply reply,
                @Nullable Throwable offence) {
            Reply told = reply != null ? reply : Reply.unknown(String.valueOf(offence));
            return new Call(id, client, member, action, invoked, ended, told.fate(), told.result(), told.reason());
        }
    }

    /** Something to do, mostly at random. */
    public Numbered next(SplittableRandom random) {
        long id = ids.incrementAndGet();
        ObjectKind kind = ObjectKind.values()[random.nextInt(ObjectKind.values().length)];
        String key = key(kind, random.nextInt(OBJECTS_OF_A_KIND));
        if (random.nextInt(100) < 45) {
            boolean byLease = random.nextInt(3) == 0 && id >= firstLeaseId;
            return new Numbered(id, byLease ? Action.leaseRead(kind, key) : Action.read(kind, key));
        }
        String value = Long.toString(id);
        return new Numbered(
                id,
                switch (kind) {
                    // A value that was written not long ago has a chance to be the one that is there.
                    case REGISTER ->
                        random.nextInt(3) == 0
                                ? new Action(
                                        kind, key, Verb.CAS, Long.toString(Math.max(1, id - random.nextInt(60))), value)
                                : new Action(kind, key, Verb.WRITE, Action.NONE, value);
                    case COUNTER ->
                        new Action(kind, key, Verb.ADD, Action.NONE, Integer.toString(1 + random.nextInt(100)));
                    case LIST -> new Action(kind, key, Verb.APPEND, Action.NONE, value);
                    case MAP -> {
                        String field = "f" + random.nextInt(4);
                        yield random.nextInt(4) == 0
                                ? new Action(kind, key, Verb.REMOVE, field, Action.NONE)
                                : new Action(kind, key, Verb.PUT, field, value);
                    }
                });
    }

    /** A command, which shows that a healed cluster accepts writes. */
    public Numbered write() {
        return new Numbered(
                ids.incrementAndGet(),
                new Action(ObjectKind.COUNTER, key(ObjectKind.COUNTER, 0), Verb.ADD, Action.NONE, "1"));
    }

    /** A linearizable read of every object. */
    public List<Numbered> reads() {
        List<Numbered> reads = new ArrayList<>();
        for (ObjectKind kind : ObjectKind.values()) {
            for (int i = 0; i < OBJECTS_OF_A_KIND; i++) {
                reads.add(new Numbered(ids.incrementAndGet(), Action.read(kind, key(kind, i))));
            }
        }
        return reads;
    }
}
