package io.raftify.docs.moving;

import static java.util.stream.Collectors.toMap;

import io.raftify.docs.moving.Payments.Account;
import io.raftify.replication.BulkImport;
import io.raftify.replication.journal.Journal.Position;
import jakarta.persistence.EntityManager;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/** The steps of moving.md that an operator runs on any member. */
class Move {

    private static final int PAGE = 1_000;

    /** The rows with an id above {@code after}, and up to {@code last}. */
    private record Page<V>(long after, long last, Map<Long, V> rows) {}

    private final Payments payments;
    private final Postings postings;
    private final PostingTable history;
    private final EntityManager entities;

    Move(Payments payments, Postings postings, PostingTable history, EntityManager entities) {
        this.payments = payments;
        this.postings = postings;
        this.history = history;
        this.entities = entities;
    }

    /** The old version still changes the source, so each attempt is a new job. */
    void importAccounts() {
        Stream<Account> accounts = pages(this::accountsAfter)
                .flatMap(page -> page.rows().entrySet().stream())
                .map(row -> new Account(row.getKey(), row.getValue()));
        BulkImport.send(UUID.randomUUID().toString(), accounts.iterator(), payments::load);
    }

    void importChanges() {
        differingAccounts().forEach(page -> payments.replaceBalances(page.after(), page.last(), page.rows()));
        differingHolds().forEach(page -> payments.replaceHolds(page.after(), page.last(), page.rows()));
    }

    boolean rowsAreEqual() {
        return differingAccounts().findAny().isEmpty()
                && differingHolds().findAny().isEmpty();
    }

    private Stream<Page<Long>> differingAccounts() {
        return pages(this::accountsAfter)
                .filter(page -> !page.rows().equals(payments.balances(page.after(), page.last())));
    }

    private Stream<Page<Hold>> differingHolds() {
        return pages(this::holdsAfter).filter(page -> !page.rows().equals(payments.holds(page.after(), page.last())));
    }

    /** The last page reaches to the highest possible id, so that it shows the deletions there too. */
    private static <V> Stream<Page<V>> pages(LongFunction<NavigableMap<Long, V>> rowsAfter) {
        return Stream.iterate(
                page(Long.MIN_VALUE, rowsAfter),
                Objects::nonNull,
                page -> page.last() == Long.MAX_VALUE ? null : page(page.last(), rowsAfter));
    }

    private static <V> Page<V> page(long after, LongFunction<NavigableMap<Long, V>> rowsAfter) {
        NavigableMap<Long, V> rows = rowsAfter.apply(after);
        return new Page<>(after, rows.size() < PAGE ? Long.MAX_VALUE : rows.lastKey(), rows);
    }

    private NavigableMap<Long, Long> accountsAfter(long id) {
        return new TreeMap<>(rowsAfter(AccountRow.class, id).collect(toMap(row -> row.id, row -> row.cents)));
    }

    private NavigableMap<Long, Hold> holdsAfter(long id) {
        return new TreeMap<>(rowsAfter(HoldRow.class, id).collect(toMap(row -> row.id, HoldRow::toHold)));
    }

    private <R> Stream<R> rowsAfter(Class<R> type, long id) {
        return entities
                .createQuery("FROM " + type.getSimpleName() + " WHERE id > :id ORDER BY id", type)
                .setParameter("id", id)
                .setMaxResults(PAGE)
                .getResultList()
                .stream();
    }

    void open() {
        Position stored = history.position();
        postings.continueAfter(Position.START, stored, stored.number(), null);
        if (!postings.lastPosition().equals(history.position()) || !rowsAreEqual()) {
            throw new IllegalStateException("The beans do not hold the tables' data.");
        }
        payments.open(highestHoldId(), lastInterestRun(), null);
    }

    private long highestHoldId() {
        String sql = "SELECT greatest(max(id), (SELECT last_value FROM hold_id_seq)) FROM hold";
        return (Long) entities.createNativeQuery(sql, Long.class).getSingleResult();
    }

    private Instant lastInterestRun() {
        Instant last = entities.createQuery("SELECT max(time) FROM PostingRow WHERE kind = :kind", Instant.class)
                .setParameter("kind", Posting.Kind.INTEREST)
                .getSingleResult();
        return last == null ? Instant.EPOCH : last;
    }

    /** Follows the restore of journals.md. */
    void adopt() {
        for (List<PostingRow> rows = newerRows(); !rows.isEmpty(); rows = newerRows()) {
            payments.adopt(
                    storedPositionOf(postings.lastNumber()),
                    rows.getLast().at(),
                    rows.stream().map(PostingRow::toPosting).toList(),
                    null);
        }
    }

    private List<PostingRow> newerRows() {
        List<?> rows = entities.createNativeQuery("""
                        SELECT * FROM (
                            SELECT *, sum(octet_length(posting::text)) OVER (ORDER BY number) AS bytes
                            FROM posting WHERE number > :last ORDER BY number LIMIT 1000) AS page
                        WHERE bytes <= 100000 OR number = :last + 1 ORDER BY number
                        """, PostingRow.class)
                .setParameter("last", postings.lastNumber())
                .getResultList();
        return rows.stream().map(PostingRow.class::cast).toList();
    }

    private Position storedPositionOf(long number) {
        return number == 0
                ? Position.START
                : entities.createQuery("FROM PostingRow WHERE number = :number", PostingRow.class)
                        .setParameter("number", number)
                        .getSingleResult()
                        .at();
    }
}
