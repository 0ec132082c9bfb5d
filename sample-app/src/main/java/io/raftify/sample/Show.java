package io.raftify.sample;

import java.time.Instant;
import java.util.Collection;
import java.util.List;

/**
 * A show as it stood at one moment, as everybody may see it: without the order ids, since a seat is returned to whoever has the
 * id of its order.
 *
 * @param seats how many seats the house has, numbered from 1
 * @param sold in the order of the seats
 */
record Show(int id, int seats, List<SoldSeat> sold, List<HeldSeat> held) {

    record HeldSeat(int seat, Instant until) {}

    record SoldSeat(int seat, long ticket, String buyer) {}

    Show {
        sold = List.copyOf(sold);
        held = List.copyOf(held);
    }

    static Show of(int id, int seats, Collection<Sale> sales, List<HeldSeat> held) {
        return new Show(
                id,
                seats,
                sales.stream()
                        .map(sale -> new SoldSeat(sale.seat(), sale.ticket(), sale.buyer()))
                        .toList(),
                held);
    }
}
