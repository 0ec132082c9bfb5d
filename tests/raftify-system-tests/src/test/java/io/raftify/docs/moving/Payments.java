package io.raftify.docs.moving;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.docs.moving.Hold.Status;
import io.raftify.docs.moving.Posting.Kind;
import io.raftify.replication.BulkImport;
import io.raftify.replication.BulkProgress;
import io.raftify.replication.StoredIndex;
import io.raftify.replication.StoredMap;
import io.raftify.replication.journal.Journal.Position;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The bean of moving.md. */
class Payments {

    /** Has the money of the open holds. */
    static final long CLEARING = -1;

    /** Pays the interest. */
    static final long BANK = -2;

    /** An account gets one cent of interest for this many. */
    static final long CENTS_PER_INTEREST = 10_000;

    private static final int ACCOUNTS_PER_STEP = 500;

    record Account(long id, long cents) {}

    record ByStatus(Status status) {}

    record ByReference(String reference) {}

    enum Mode {
        CLOSED,
        OPEN
    }

    @ReplicatedState
    private Mode mode = Mode.CLOSED;

    @ReplicatedCommand("payments.load")
    public BulkProgress load(BulkImport.Batch<Account> batch) {
        require(Mode.CLOSED);
        return load.accept(batch, account -> balances.put(account.id(), account.cents()));
    }

    @ReplicatedState
    private BulkImport load = new BulkImport();

    @ReplicatedState
    private final StoredMap<Long, Long> balances = StoredMap.create();

    @ReplicatedState
    private final StoredMap<Long, Hold> holds = StoredMap.create();

    private final StoredIndex<ByStatus, Long, Hold> byStatus = holds.index(ByStatus.class);
    private final StoredIndex<ByReference, Long, Hold> byReference = holds.index(ByReference.class);

    @ReplicatedState
    private long lastHoldId;

    @ReplicatedState
    private Instant lastRun = Instant.EPOCH;

    /** For each unfinished interest run, the last account that it has visited. */
    @ReplicatedState
    private final Map<Instant, Long> paidUpTo = new TreeMap<>();

    private final Postings postings;

    Payments(Postings postings) {
        this.postings = postings;
    }

    private void require(Mode expected) {
        if (mode != expected) {
            throw new IllegalStateException("The payments are " + mode + ", and not " + expected + ".");
        }
    }

    private void requireStorable(String reference, long account) {
        if (reference.length() > 64 || reference.indexOf(0) >= 0) {
            throw new IllegalArgumentException("A reference has at most 64 characters, and no zero byte.");
        }
        if (account <= 0 || !balances.containsKey(account)) {
            throw new IllegalArgumentException("There is no account " + account + ".");
        }
    }

    @ReplicatedCommand("payments.hold")
    public long hold(String reference, long account, long cents, Duration time, CommandContext context) {
        require(Mode.OPEN);
        requireStorable(reference, account);
        Optional<Long> earlier = byReference
                .get(new ByReference(reference))
                .map(Map.Entry::getKey)
                .findFirst();
        if (earlier.isPresent()) {
            return earlier.get();
        }
        Hold hold = new Hold(
                lastHoldId + 1, reference, account, cents, context.time().plus(time), Status.OPEN);
        book(Kind.HOLD, hold, account, -cents, context);
        return hold.id();
    }

    /** Returns whether the hold is captured. */
    @ReplicatedCommand("payments.capture")
    public boolean capture(long id, long payee, CommandContext context) {
        require(Mode.OPEN);
        Hold hold = holds.get(id);
        if (hold == null || hold.status() != Status.OPEN) {
            return hold != null && hold.status() == Status.CAPTURED;
        }
        requireStorable(hold.reference(), payee);
        book(Kind.CAPTURE, hold, payee, hold.cents(), context);
        return true;
    }

    @ReplicatedTimer("payments.expire")
    void expire(String key, CommandContext context) {
        Hold hold = holds.get(Long.parseLong(key));
        if (mode == Mode.OPEN && hold != null && hold.status() == Status.OPEN) {
            book(Kind.REVERSAL, hold, hold.account(), hold.cents(), context);
        }
    }

    private void book(Kind kind, Hold hold, long account, long cents, CommandContext context) {
        post(new Posting(kind, account, cents, hold.id(), hold.reference(), hold.deadline()), context);
        post(new Posting(kind, CLEARING, -cents, hold.id(), hold.reference(), hold.deadline()), context);
    }

    private void post(Posting posting, CommandContext context) {
        apply(posting, context);
        postings.add(new Change(posting, balances.get(posting.account()), holds.get(posting.hold())), context);
    }

    /** Commands and the adoption change the state only here. */
    private void apply(Posting posting, CommandContext context) {
        balances.merge(posting.account(), posting.cents(), Long::sum);
        if (posting.account() == CLEARING || posting.account() == BANK) {
            return;
        }
        switch (posting.kind()) {
            case HOLD -> save(holdOf(posting), context);
            case CAPTURE -> end(posting.hold(), Status.CAPTURED, context);
            case REVERSAL -> end(posting.hold(), Status.EXPIRED, context);
            case INTEREST -> continueRun(posting.time(), posting.account(), context);
        }
    }

    private static Hold holdOf(Posting posting) {
        return new Hold(
                posting.hold(), posting.reference(), posting.account(), -posting.cents(), posting.time(), Status.OPEN);
    }

    private void end(long id, Status status, CommandContext context) {
        save(Objects.requireNonNull(holds.get(id)).with(status), context);
    }

    private void save(Hold hold, CommandContext context) {
        String key = Long.toString(hold.id());
        if (hold.status() == Status.OPEN) {
            context.scheduleAt("payments.expire", key, hold.deadline());
        } else {
            context.cancel("payments.expire", key);
        }
        holds.put(hold.id(), hold);
        lastHoldId = Math.max(lastHoldId, hold.id());
    }

    @ReplicatedTimer(value = "payments.interest", cron = "${payments.interest-cron}", catchUp = true)
    void beginRun(String time, CommandContext context) {
        Instant run = Instant.parse(time);
        if (mode == Mode.OPEN && run.isAfter(lastRun)) {
            continueRun(run, 0, context);
        }
    }

    private void continueRun(Instant run, long afterAccount, CommandContext context) {
        lastRun = run.isAfter(lastRun) ? run : lastRun;
        paidUpTo.put(run, afterAccount);
        context.schedule("payments.interest-step", run.toString(), Duration.ZERO);
    }

    @ReplicatedTimer("payments.interest-step")
    void step(String key, CommandContext context) {
        Instant run = Instant.parse(key);
        List<Long> accounts = balances.tailMap(Objects.requireNonNull(paidUpTo.get(run)), false).keySet().stream()
                .limit(ACCOUNTS_PER_STEP)
                .toList();
        for (long account : accounts) {
            long cents = balances.getOrDefault(account, 0L) / CENTS_PER_INTEREST;
            if (cents > 0) {
                post(new Posting(Kind.INTEREST, account, cents, 0, "", run), context);
                post(new Posting(Kind.INTEREST, BANK, -cents, 0, "", run), context);
            }
        }
        if (accounts.isEmpty()) {
            paidUpTo.remove(run);
        } else {
            continueRun(run, accounts.get(accounts.size() - 1), context);
        }
    }

    @ReplicatedCommand("payments.replace-balances")
    public void replaceBalances(long after, long last, Map<Long, Long> rows) {
        require(Mode.CLOSED);
        balances.subMap(after, false, last, true).clear();
        balances.putAll(rows);
    }

    @ReplicatedCommand("payments.replace-holds")
    public void replaceHolds(long after, long last, Map<Long, Hold> rows) {
        require(Mode.CLOSED);
        holds.subMap(after, false, last, true).clear();
        holds.putAll(rows);
    }

    @ReplicatedCommand("payments.open")
    public void open(long highestHoldId, Instant lastRunOfOldVersion, CommandContext context) {
        require(Mode.CLOSED);
        lastHoldId = highestHoldId;
        lastRun = lastRunOfOldVersion;
        for (Hold hold : openHolds().toList()) {
            context.scheduleAt("payments.expire", Long.toString(hold.id()), hold.deadline());
        }
        mode = Mode.OPEN;
    }

    private Stream<Hold> openHolds() {
        return byStatus.get(new ByStatus(Status.OPEN)).map(Map.Entry::getValue);
    }

    /** Returns false while an interest run is under way, which the old version could not finish. */
    @ReplicatedCommand("payments.close")
    public boolean close() {
        if (paidUpTo.isEmpty()) {
            mode = Mode.CLOSED;
        }
        return mode == Mode.CLOSED;
    }

    @ReplicatedCommand("payments.adopt")
    public void adopt(Position from, Position to, List<Posting> newer, CommandContext context) {
        if (postings.continueAfter(from, to, newer.size(), context)) {
            newer.forEach(posting -> apply(posting, context));
        }
    }

    @ReplicatedQuery
    public Map<Long, Long> balances(long after, long last) {
        return new TreeMap<>(balances.subMap(after, false, last, true));
    }

    @ReplicatedQuery
    public Map<Long, Hold> holds(long after, long last) {
        return new TreeMap<>(holds.subMap(after, false, last, true));
    }
}
