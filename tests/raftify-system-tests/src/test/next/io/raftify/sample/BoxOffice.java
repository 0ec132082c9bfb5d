package io.raftify.sample;

import java.util.ArrayList;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.annotation.CommandContext;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.time.Instant;
import io.raftify.replication.StoredIndex;
import io.raftify.replication.StoredMap;
import java.util.Iterator;
import java.util.Collections;
import io.raftify.annotation.ReadConsistency;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** The box office of the next version: a refund has a reason, and what was sold is kept under another name. */
@Component
class BoxOffice {

    /**
     * Shows and seats are numbered from 1. These numbers decide what a command does, so they are constants and no
     * properties: with different values, two members would apply the same log and disagree.
     */
    static final int SHOWS = 1_000;

    static final int SEATS = 200;

static final Duration HOLD = Duration.ofMinutes(1);

private static final String EXPIRE = "box-office.expire";

private record Hold(int show, int seat, String orderId, Instant until) {}

    private record ByBuyer(String buyer) {}

    /** By show, then by seat. */
    @ReplicatedState(formerly = "sold")
    private final Map<Integer, SortedMap<Integer, Sale>> houses = new TreeMap<>();

    @ReplicatedState
    private final Map<String, Integer> refundsByReason = new TreeMap<>();

    @ReplicatedState
    private long ticketsIssued;

/** By {@link #key}, which is also the key of the hold's timer. */
@ReplicatedState private final SortedMap<String, Hold> holds = new TreeMap<>();

/** Every sale by ticket, including refunded ones. It only grows, so it is kept on disk. */
@ReplicatedState private final StoredMap<Long, Sale> history = StoredMap.create();

    /** Each member derives it from the history, so no command changes for it. */
    private final StoredIndex<ByBuyer, Long, Sale> byBuyer = history.index(ByBuyer.class);

@ReplicatedState private boolean historyOpen;

/** Reserves a seat for an order for one minute, and returns the deadline. Repeating the call does not extend it. */
@ReplicatedCommand("box-office.hold")
public Instant hold(int show, int seat, String orderId, @Nullable CommandContext context) {
 Objects.requireNonNull(context);
 requireSeat(show, seat);
 if (houses.getOrDefault(show, Collections.emptySortedMap()).containsKey(seat)) {
   throw new SeatTakenException("Seat " + seat + " of show " + show + " is already sold.");
 }
 Hold hold = ownHold(show, seat, orderId, context.time());
 if (hold == null) {
   context.schedule(EXPIRE, key(show, seat), HOLD);
   hold = new Hold(show, seat, orderId, context.time().plus(HOLD));
   holds.put(key(show, seat), hold);
   context.publish(new ShowChanged(show));
 }
 return hold.until();
}

@ReplicatedTimer(EXPIRE)
void expire(String key, CommandContext context) {
 Hold hold = Objects.requireNonNull(holds.remove(key));
 context.publish(new ShowChanged(hold.show()));
}

/** Rejects a seat that another order holds. A timer can be late, so the deadline decides. */
private @Nullable Hold ownHold(int show, int seat, String orderId, Instant now) {
 Hold hold = holds.get(key(show, seat));
 if (hold == null || !now.isBefore(hold.until())) { return null; }
 if (!hold.orderId().equals(orderId)) {
   throw new SeatTakenException("Seat " + seat + " of show " + show + " is held for another order.");
 }
 return hold;
}

private static String key(int show, int seat) { return show + "/" + seat; }

    /**
     * Sells a seat. Placing the same order again returns the same ticket. This is what makes it safe to call again
     * after {@code OutcomeUnknownException}: the first call may have been applied, or may yet be, but the order gets
     * one seat and one ticket however often it arrives.
     */
    @ReplicatedCommand("box-office.sell")
    public Sale sell(int show, int seat, String orderId, String buyer, @Nullable CommandContext context) { Objects.requireNonNull(context); requireSeat(show, seat); ownHold(show, seat, orderId, context.time());
        SortedMap<Integer, Sale> house = houses.computeIfAbsent(show, id -> new TreeMap<>());
        Sale earlier = house.get(seat);
        if (earlier == null) {
            Sale sale = new Sale(++ticketsIssued, show, seat, orderId, buyer);
            house.put(seat, sale);
// Only newer commands create a hold or open the history, so old entries keep their effect and this is still version 1.
if (holds.remove(key(show, seat)) != null) { context.cancel(EXPIRE, key(show, seat)); }
if (historyOpen) { history.put(sale.ticket(), sale); }
context.publish(new ShowChanged(show));
            return sale;
        }
        if (earlier.orderId().equals(orderId)) {
            return earlier;
        }
        throw new SeatTakenException("Seat " + seat + " of show " + show + " is already sold.");
    }

    /**
     * Takes a seat back. Only the order that holds it can return it, so that a refund which arrives twice cannot take
     * the seat from whoever bought it in between.
     *
     * @param reason null for a refund of the former version, which is counted under no reason, as it was there
     * @return whether the order held the seat
     */
    @ReplicatedCommand(value = "box-office.refund", version = 2)
    public boolean refund(int show, int seat, String orderId, @Nullable String reason, @Nullable CommandContext context) {
        requireSeat(show, seat);
        SortedMap<Integer, Sale> house = houses.get(show);
        Sale sale = house == null ? null : house.get(seat);
        if (house == null || sale == null) {
            return false;
        }
        if (!sale.orderId().equals(orderId)) {
            throw new SeatTakenException("Seat " + seat + " of show " + show + " belongs to another order.");
        }
        house.remove(seat);
        if (reason != null) {
            refundsByReason.merge(reason, 1, Integer::sum);
        }
        if (house.isEmpty()) {
            houses.remove(show);
        }
        Objects.requireNonNull(context).publish(new ShowChanged(show)); return true;
    }

    /** Sells the first seat that is neither sold nor held. An order that has or holds a seat of the show gets that one. */
    @ReplicatedCommand("box-office.sell-any")
    public Purchase sellAny(int show, String orderId, String buyer, @Nullable CommandContext context) {
        Instant now = Objects.requireNonNull(context).time();
        requireSeat(show, 1);
        SortedMap<Integer, Sale> house = houses.getOrDefault(show, Collections.emptySortedMap());
        for (Sale earlier : house.values()) {
            if (earlier.orderId().equals(orderId)) {
                return new Purchase.Sold(earlier);
            }
        }
        int chosen = 0;
        for (int seat = 1; seat <= SEATS; seat++) {
            Hold hold = holds.get(key(show, seat));
            if (hold != null && now.isBefore(hold.until())) {
                if (hold.orderId().equals(orderId)) {
                    return new Purchase.Sold(sell(show, seat, orderId, buyer, context));
                }
            } else if (chosen == 0 && !house.containsKey(seat)) {
                chosen = seat;
            }
        }
        return chosen == 0
                ? new Purchase.SoldOut(SEATS - house.size())
                : new Purchase.Sold(sell(show, chosen, orderId, buyer, context));
    }

/** Starts the history with the seats that are sold now. */
@ReplicatedCommand("box-office.open-history")
public void openHistory() {
 if (!historyOpen) {
  houses.values().forEach(house -> house.values().forEach(sale -> history.put(sale.ticket(), sale)));
  historyOpen = true;
 }
}

@ReplicatedQuery(ReadConsistency.LOCAL)
public boolean isHistoryOpen() { return historyOpen; }

/** The sales that follow a ticket; no result if tickets were sold and the history is not open yet. */
@ReplicatedQuery
public Optional<List<Sale>> history(long afterTicket, int limit) {
 if (!historyOpen && ticketsIssued > 0) { return Optional.empty(); }
 List<Sale> page = new ArrayList<>();
 Iterator<Sale> sales = history.tailMap(afterTicket, false).values().iterator();
 while (page.size() < limit && sales.hasNext()) { page.add(sales.next()); }
 return Optional.of(page);
}

    /** As {@link #history}, for one buyer. */
    @ReplicatedQuery
    public Optional<List<Sale>> historyOf(String buyer, long afterTicket, int limit) {
        if (!historyOpen && ticketsIssued > 0) {
            return Optional.empty();
        }
        return Optional.of(byBuyer.after(new ByBuyer(buyer), afterTicket)
                .map(Map.Entry::getValue)
                .takeWhile(sale -> buyer.equals(sale.buyer()))
                .limit(limit)
                .toList());
    }

    /** The show with every sale that was acknowledged to anybody before this call, on whichever member it is made. */
    @ReplicatedQuery
    public Show show(int show) {
        return view(show);
    }

    /** The show as far as this member knows it: cheaper, possibly old, and answered even without a quorum. */
    @ReplicatedQuery(ReadConsistency.LOCAL)
    public Show showAsKnownHere(int show) {
        return view(show);
    }

    /** The shows for which anything is sold. */
    @ReplicatedQuery
    public List<Integer> showsWithSales() {
        return List.copyOf(houses.keySet());
    }

    /** As {@link #showsWithSales()}, as far as this member knows. */
    @ReplicatedQuery(ReadConsistency.LOCAL)
    public List<Integer> showsWithSalesAsKnownHere() {
        return List.copyOf(houses.keySet());
    }

    @ReplicatedQuery(ReadConsistency.LOCAL)
    public Map<String, Integer> refundsByReasonAsKnownHere() {
        return new TreeMap<>(refundsByReason);
    }

    private Show view(int show) {
        requireSeat(show, 1);
        SortedMap<Integer, Sale> house = houses.get(show);
        List<Show.HeldSeat> held = holds.subMap(show + "/", show + "/" + Character.MAX_VALUE).values().stream().map(hold -> new Show.HeldSeat(hold.seat(), hold.until())).toList();
return Show.of(show, SEATS, house == null ? List.of() : house.values(), held);
    }

    private static void requireSeat(int show, int seat) {
        if (show < 1 || show > SHOWS) {
            throw new UnknownSeatException("There is no show " + show + "; shows are numbered 1 to " + SHOWS + ".");
        }
        if (seat < 1 || seat > SEATS) {
            throw new UnknownSeatException("There is no seat " + seat + "; seats are numbered 1 to " + SEATS + ".");
        }
    }
}
